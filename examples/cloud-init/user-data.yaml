#cloud-config
# Installs Warren on Debian, Ubuntu, RHEL or Fedora, and joins a cluster. Replace
# INVITATION and RELEASE_URL. See "Add nodes unattended" in docs/guides/cluster.md.
#
# For an autoscaling group or spot instances, append --ephemeral to the last line. The cluster then
# forgets a VM ten minutes after it has vanished, and frees its addresses. Create the invitation
# on a permanent node, for example with `warren invite --uses 1000 --ttl 90d`.
write_files:
  - path: /etc/warren-invitation
    permissions: "0600"
    content: INVITATION

runcmd:
  - |
    set -eu
    if ! command -v warren >/dev/null; then
      # Minimal Debian images lack curl, and another apt process may be running.
      for attempt in $(seq 30); do
        command -v curl >/dev/null && break
        apt-get update && apt-get install -y curl ca-certificates || sleep 10
      done
      curl -fsSL --retry 10 --retry-all-errors -o /run/warren-install.sh 'RELEASE_URL/install.sh'
      sh /run/warren-install.sh
    fi
    warren join /etc/warren-invitation --wait 30m
