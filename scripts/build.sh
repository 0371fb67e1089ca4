# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Builds with Maven and installs what the tests need. Sourced by ./dev.

root=${root:?}

maven() { (cd "$root" && exec mvn -B "$@"); }

ready() {
    need_jdk
    need_commands mvn clang
    # What the launcher compiled was not checked: compile it again.
    [[ ! -e $root/target/unchecked ]] || rm -rf "$root"/*/target/classes "$root/target/unchecked"
}

ready_for_tests() {
    ready
    ((EUID == 0)) || return 0
    need_commands busybox dig ethtool ip nsenter unshare mount strace tcpdump ping iperf3 wg nft ps iptables curl openssl zsh man python3
    [[ $(package_manager) != apt-get ]] || need_commands gpg gpgv apt-ftparchive createrepo_c rpmsign
    has fish || want_package fish
    has wireguard-go || want_package wireguard-go
    need_docker
    need_cni_plugins
    (need_browser) || echo "warren: the browser tests will fail, but the others can run" >&2
    want_ipsec_mb
    # Tests call debian-root concurrently, and concurrent installations would collide.
    ! apt_offers mmdebstrap || need_commands mmdebstrap
    "$root/testing/systemtest/docker-programs" newest >/dev/null || exit 1
    if ! has wireguard-go; then # not every distribution packages it
        local packages
        packages=$("$root/testing/systemtest/debian-root" bookworm wireguard-go) || exit 1
        install -D "$packages/wrap/wireguard-go" "$root/target/unpacked/go/wireguard-go"
        PATH=$PATH:$root/target/unpacked/go
    fi
}

# build ARG...: builds with these arguments for Maven, and notes that the product is up to date.
build() {
    ready
    begin_build
    maven package "$@" && end_build
}

# source_files FIND_EXPRESSION...: applies the expression to every file of the checkout that no tool has generated.
source_files() {
    find "$root" -mindepth 1 \( -name target -o -name .git -o -name node_modules \) -prune -o -type f "$@"
}

# module_directory MODULE: the modules that do not ship are in testing/.
module_directory() { if [[ -d $root/testing/$1 && $1 != . ]]; then echo "$root/testing/$1"; else echo "$root/$1"; fi; }

# pom_property MODULE NAME: prints the value that the module's own pom.xml sets, if any.
pom_property() { sed -n "s,.*<$2>\(.*\)</$2>.*,\1,p" "$(module_directory "$1")/pom.xml"; }

# Prints the flags for JVMs that are short-lived or emulated, where compiling pays off only for very hot code.
node_jvm_flags() { pom_property systemtest test.nodeArgs; }

# class_path MODULE: of its tests, as its build recorded it.
class_path() {
    local target
    target=$(module_directory "$1")/target
    printf '%s' "$target/test-classes:$target/classes:"
    cat "$target/test.classpath"
}
