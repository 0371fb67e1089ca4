#cloud-config
# Prepares a machine image: installs Warren without joining a cluster. Replace RELEASE_URL. Start VMs
# from the image with one of the other files, which then skip the installation. See docs/guides/automation.md.
runcmd:
  - |
    set -eu
    install_warren() {
      # Minimal Debian images lack curl.
      command -v curl >/dev/null || { apt-get update && apt-get install -y curl ca-certificates; } || return
      curl -fsSL -o /run/warren-install.sh 'RELEASE_URL/install.sh' && sh /run/warren-install.sh
    }
    # On a first boot, the network may be late, and other programs may be installing packages.
    attempts=0
    command -v warren >/dev/null || until install_warren; do
      attempts=$((attempts + 1))
      [ "$attempts" -lt 30 ] || exit 1
      sleep 10
    done
    # Copies of a node would share its identity, so delete whatever a test has left in the image.
    warren leave --force
    rm -f /etc/warren-invitation /etc/warren-secret /var/lib/warren/handshake-*
