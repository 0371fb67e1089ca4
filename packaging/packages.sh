# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Installs distribution packages with apt or dnf. Callers use Debian's package names. Sourced by setup.sh.

setup_log=${root:?}/target/setup.log

# Prints apt-get, dnf or nothing. dnf with no dpkg database wins, because Fedora packages apt too.
package_manager() {
    if has dnf && ! dpkg-query -W dpkg >/dev/null 2>&1; then
        echo dnf
    elif has apt-get; then
        echo apt-get
    fi
}

# The Debian package that provides a command.
package_of() {
    case $1 in
        mvn) echo maven ;;
        ansible-playbook) echo ansible-core ;;
        ip | tc | ss) echo iproute2 ;;
        ping) echo iputils-ping ;;
        wg | wg-quick) echo wireguard-tools ;;
        nft) echo nftables ;;
        musl-gcc) echo musl-tools ;;
        dig) echo bind9-dnsutils ;;
        ps | sysctl) echo procps ;;
        depmod) echo kmod ;;
        xz) echo xz-utils ;;
        find) echo findutils ;;
        strip | objdump) echo binutils ;;
        dpkg-deb) echo dpkg ;;
        dpkg-shlibdeps) echo dpkg-dev ;;
        rpmbuild | rpmsign) echo rpm ;;
        man) echo man-db ;;
        cmp) echo diffutils ;;
        qemu-system-x86_64) echo qemu-system-x86 ;;
        qemu-system-aarch64) echo qemu-system-arm ;;
        apt-ftparchive) echo apt-utils ;;
        createrepo_c) echo createrepo-c ;;
        gpg | gpgconf) echo gnupg ;;
        nsenter | unshare | setpriv | flock | pivot_root) echo util-linux ;;
        *) echo "$1" ;;
    esac
}

# local_names PACKAGE...: prints this distribution's names for Debian packages, one per line.
local_names() {
    local package manager
    manager=$(package_manager)
    for package; do
        case $manager:$package in
            dnf:openjdk-25-jdk-headless) echo java-25-openjdk-devel ;;
            dnf:iproute2) printf '%s\n' iproute iproute-tc ;;
            dnf:iputils-ping) echo iputils ;;
            dnf:iptables) echo iptables-nft ;;
            dnf:procps) echo procps-ng ;;
            dnf:bind9-dnsutils) echo bind-utils ;;
            dnf:xz-utils) echo xz ;;
            dnf:rpm) printf '%s\n' rpm-build rpm-sign ;;
            dnf:createrepo-c) echo createrepo_c ;;
            dnf:gnupg | dnf:gpgv) echo gnupg2 ;;
            dnf:mount) echo util-linux ;;
            dnf:shellcheck) echo ShellCheck ;;
            dnf:clang-tidy) echo clang-tools-extra ;;
            dnf:libipsec-mb[0-9]) echo intel-ipsec-mb ;;
            dnf:docker.io) echo moby-engine ;;
            *) echo "$package" ;;
        esac
    done
}

logged() {
    mkdir -p "${setup_log%/*}"
    "$@" >>"$setup_log" 2>&1 </dev/null
}

# One unreachable repository makes apt-get update fail although it refreshed the others, so callers carry on.
apt_update() {
    if logged apt-get update; then touch "$root/target/apt-updated"; fi
}

# with_fresh_lists COMMAND...: runs an apt command, and again after an update if it fails. Package lists are often
# missing from an image, or name files that the mirror no longer has.
with_fresh_lists() {
    "$@" || { is_root && apt_update && "$@"; }
}

# first_offered PACKAGE...: prints the first package that can be installed, or fails.
first_offered() {
    if [[ $(package_manager) == apt-get && ! $(find "$root/target/apt-updated" -mmin -60 2>/dev/null) ]]; then
        with_fresh_lists first_listed "$@"
    else
        first_listed "$@"
    fi
}

first_listed() {
    local package
    for package; do
        case $(package_manager) in
            apt-get) apt-get install --simulate --no-install-recommends "$package" ;;
            dnf) dnf -q info "$(local_names "$package" | head -n 1)" ;;
            *) false ;;
        esac >/dev/null 2>&1 </dev/null || continue
        echo "$package"
        return 0
    done
    return 1
}

apt_offers() {
    [[ $(package_manager) == apt-get ]] && first_offered "$1" >/dev/null
}

# install_packages PACKAGE...: installs them as root; otherwise prints the command to run and exits.
install_packages() {
    local manager names
    manager=$(package_manager)
    mapfile -t names < <(local_names "$@")
    [[ $manager ]] || die "missing: $* (Debian's package names). Found neither apt-get nor dnf: install them yourself"
    is_root || die "missing: ${names[*]}. As root: $manager install ${names[*]}"
    say "installing ${names[*]}"
    if [[ $manager == dnf ]]; then
        logged dnf install -y --setopt=install_weak_deps=False "${names[@]}"
    else
        with_fresh_lists apt_install "${names[@]}"
    fi || die "$manager could not install ${names[*]}; see $setup_log"
}

# A new machine's unattended upgrade may hold the lock, and Ubuntu's needrestart would restart unrelated services.
apt_install() {
    DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 \
        logged apt-get install -y --no-install-recommends --no-remove -o DPkg::Lock::Timeout=300 "$@"
}

# want_package PACKAGE...: as root, installs the first one that the distribution offers. Never fails.
want_package() {
    local package
    if is_root && package=$(first_offered "$@"); then
        (install_packages "$package") || true
    fi
}

# unpack_packages DIRECTORY PACKAGE...: extracts Debian packages without installing them or their dependencies.
unpack_packages() {
    local directory=$1
    shift
    say "unpacking $*"
    (
        mkdir -p "$directory" && cd "$directory" && with_fresh_lists logged apt-get download "$@" || exit 1
        for package in ./*.deb; do
            logged dpkg -x "$package" . && rm "$package" || exit 1
        done
    ) || die "could not unpack $*; see $setup_log"
}
