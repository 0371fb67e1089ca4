# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Installs Debian for another architecture. This machine cannot run the packages' scripts, so the guest's first boot
# does. Sourced by systemd-guest.

# extract_foreign_tree SUITE TREE LOG PACKAGES: the tree's init installs the packages. Installing systemd replaces that init.
extract_foreign_tree() {
    # shellcheck disable=SC2016 # mmdebstrap's argument
    run_mmdebstrap "${@:1:3}" --variant=extract --architectures="${architecture:?}" \
        --include='?essential' --include="mawk $4" --extract-hook='cp -al "$1/var/cache/apt/archives" "$1/packages"'
    rm "$2/usr/sbin/init"
    install /dev/stdin "$2/usr/sbin/init" <<'SCRIPT'
#!/bin/sh
export PATH=/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive
mount -t proc proc /proc
mount -t devtmpfs devices /dev
exec </dev/null >/run/guest/dpkg.log 2>&1
ln -s mawk /usr/bin/awk
touch /var/lib/dpkg/status
install() { dpkg --force-depends --force-unsafe-io --force-confold --install "$@"; }
install /packages/base-passwd_*.deb && install /packages/*.deb && rm -r /packages
echo $? >/run/guest/status
sync
echo o >/proc/sysrq-trigger
sleep 60
SCRIPT
}

# finish_foreign_image DIRECTORY: boots the image that WARREN_GUEST_DISK names, and keeps the changes.
finish_foreign_image() {
    say "installing the packages in the $architecture guest; see $1/dpkg.log"
    WARREN_GUEST_KEEP=1 WARREN_GUEST_TAP='' "${root:?}/testing/systemtest/guest" "$1" true || die "the installation failed"
}
