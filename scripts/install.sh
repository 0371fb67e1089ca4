# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# `./warren install`: builds the package that suits this machine and installs it. Sourced by ./warren.

root=${root:?}

install_usage='usage: sudo ./warren install

build a .deb, .rpm or tarball, whichever suits this machine, and install it'

install_command() {
    local format=tar packages=$root/target/packages
    case $* in
        '') ;;
        -h | --help) echo "$install_usage" && exit 0 ;;
        *) echo "$install_usage" >&2 && exit 2 ;;
    esac
    is_root || die "installing needs root: sudo ./warren install"
    # A tarball installation stays one, unless a package has replaced it.
    if [[ ! -e /usr/lib/warren/installed-files ]] || { dpkg-query -S /usr/lib/warren/bin/warren || rpm -q warren; } &>/dev/null; then
        case $(package_manager) in
            apt-get) format=deb ;;
            dnf) format=rpm ;;
        esac
    fi
    need_commands nft nsenter
    want_ipsec_mb
    build_if_stale
    build_packages "$packages" local "$format" || exit 1
    "install_$format" "$packages"/*."$format"* || die "the installation failed"
    say "installed; the package is in $packages"
}

# --reinstall, because the same commit may have been built with another JDK.
install_deb() {
    DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 apt-get install -qy --reinstall --allow-downgrades \
        --no-install-recommends --no-remove -o DPkg::Lock::Timeout=300 "$1"
}

install_rpm() { dnf install -y "$1"; }

install_tar() (
    unpacked=$(mktemp -d "$root/target/install.XXXXXX") || exit 1
    trap 'rm -rf "$unpacked"' EXIT
    tar -xzf "$1" --strip-components=1 -C "$unpacked" && "$unpacked/install"
)
