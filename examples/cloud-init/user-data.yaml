#cloud-config
# Installs Warren on Debian or Ubuntu and joins a cluster. Replace INVITATION,
# PACKAGE_URL and PACKAGE_SHA256. See "Add nodes unattended" in docs/cluster.md.
#
# For an autoscaling group or spot instances, append --ephemeral to the last line. The cluster then
# forgets a VM ten minutes after it has vanished, and frees its addresses. Create the invitation
# on a permanent node, for example with `warren invite --uses 1000 --ttl 90d`.
packages:
  - curl

write_files:
  - path: /etc/warren-invitation
    permissions: "0600"
    content: INVITATION

runcmd:
  - |
    set -eu
    if ! command -v warren >/dev/null; then
      package=/var/cache/warren.deb
      curl -fsSL --retry 10 --retry-all-errors -o "$package" 'PACKAGE_URL'
      echo "PACKAGE_SHA256  $package" | sha256sum --check
      DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=300 install -y "$package"
      rm "$package"
    fi
    warren join /etc/warren-invitation --wait 30m
