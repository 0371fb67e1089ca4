#cloud-config
# Installs Warren on hosts that are created together, in any order, and forms a cluster. See
# docs/guides/automation.md. Replace the three placeholders below: the secret, which is the same on all hosts,
# the URL of a published release, and the address of the first host, which is empty on that host itself.
#
# All these hosts become admins. For public servers and CI runners, use user-data.yaml with
# `warren invite --worker` instead.
#
# User data stays readable, so the secret admits hosts for only one hour after `warren init`. Hosts that come
# later need an invitation. If yours take longer, add an option such as `--rotate-after 6h` to `warren init`.
write_files:
  - path: /etc/warren-secret
    permissions: "0600"
    content: 'SECRET'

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
    first='FIRST_HOST'
    if [ -z "$first" ]; then
      warren init --secret-file /etc/warren-secret
    else
      warren join --secret-file /etc/warren-secret --via "$first" --wait 30m
    fi
