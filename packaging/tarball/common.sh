# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
#
# Shared by the tarball's install and uninstall scripts.

home=/usr/lib/warren
PATH=$PATH:/usr/sbin:/sbin
umask 022

die() {
    echo "warren: $*" >&2
    exit 1
}

check_allowed() {
    [ "$(id -u)" = 0 ] || die "this needs root: sudo $0"
    if dpkg-query -S "$home/bin/warren" >/dev/null 2>&1 || rpm -q warren >/dev/null 2>&1; then
        die "Warren is installed from a .deb or .rpm; use the package manager"
    fi
}

# Removes the files named on standard input, and those of Warren's directories that become empty.
remove_files() {
    while IFS= read -r file; do rm -f "$file"; done
    for directory in /usr/share/warren /usr/share/doc/warren; do
        [ ! -d "$directory" ] || find "$directory" -type d -empty -delete
    done
}
