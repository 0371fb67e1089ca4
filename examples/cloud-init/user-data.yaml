#cloud-config
# Installs Warren on Debian, Ubuntu, RHEL or Fedora, and joins a cluster. Replace
# INVITATION and RELEASE_URL. See docs/guides/automation.md.
#
# Create the invitation on a permanent admin, for example with
# `warren invite --worker --names web --uses 1000 --ttl 90d`. User data stays readable, and without
# --worker, anyone who reads it could take over the cluster.
#
# For an autoscaling group or spot instances, append --ephemeral to the last line. The cluster then
# forgets a VM ten minutes after it has vanished, and frees its addresses.
write_files:
  - path: /etc/warren-invitation
    permissions: "0600"
    content: INVITATION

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
    warren join /etc/warren-invitation --wait 30m
