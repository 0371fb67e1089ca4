# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# What ./warren and ./dev share: the JDK, distribution packages, and the build. Sourced, with `root` set to the checkout.

root=${root:?set by the script that sources this}

# shellcheck source=packaging/architecture.sh
. "$root/packaging/architecture.sh"
# shellcheck source=packaging/jdk.sh
. "$root/packaging/jdk.sh"
# shellcheck source=packaging/packages.sh
. "$root/packaging/packages.sh"
# shellcheck source=packaging/download.sh
. "$root/packaging/download.sh"

# After a plain `su`, and under cron, PATH lacks the directories of nft and ldconfig.
[[ :$PATH: == *:/usr/sbin:* && :$PATH: == *:/sbin:* ]] || PATH=$PATH:/usr/sbin:/sbin

say() { printf 'warren: %s\n' "$*" >&2; }
die() {
    say "$@"
    exit 1
}

has() { command -v "$1" >/dev/null; }
is_root() { ((EUID == 0)); }

# need_commands COMMAND...: as root installs the packages of those that are missing; otherwise says which.
need_commands() {
    local command package missing=()
    for command; do
        command -v "$command" >/dev/null && continue
        package=$(package_of "$command")
        [[ " ${missing[*]} " == *" $package "* ]] || missing+=("$package")
    done
    ((${#missing[@]} == 0)) || install_packages "${missing[@]}"
}

# want_library NAME PACKAGE...: if the shared library is missing, installs the first package that is offered.
want_library() {
    [[ $(ldconfig -p 2>/dev/null) == *"$1"* ]] || want_package "${@:2}"
}

# Optional: a faster cipher for the userspace tunnel on x86-64.
want_ipsec_mb() {
    [[ $(userland_architecture) != amd64 ]] || want_library libIPSec_MB libipsec-mb2 libipsec-mb1
}

need_cni_plugins() {
    [[ -x /usr/lib/cni/portmap || -x /usr/libexec/cni/portmap ]] || install_packages containernetworking-plugins
}

# Puts dockerd and docker on PATH. apt would start a daemon, which changes this machine's firewall, so its packages
# are only unpacked, below target. dnf starts no daemon.
need_docker() {
    local unpacked=$root/target/unpacked obtain=(install_packages)
    need_commands iptables tar
    has dockerd && has docker && return
    if [[ $(package_manager) == apt-get ]]; then
        obtain=(unpack_packages "$unpacked")
        PATH=$unpacked/usr/sbin:$unpacked/usr/bin:$unpacked/usr/libexec/docker:$PATH
    fi
    if ! has dockerd; then
        first_offered docker.io >/dev/null ||
            die "this distribution offers no Docker Engine; install it: https://docs.docker.com/engine/install/"
        "${obtain[@]}" docker.io containerd runc
    fi
    has docker || "${obtain[@]}" docker-cli # a separate package since Debian 13
    dockerd --version >/dev/null 2>&1 || want_library libdevmapper libdevmapper1.02.1 # before Docker 25
}

# Sets and exports JAVA_HOME to a JDK 25: one that is here, else the distribution's, else the pinned download.
need_jdk() {
    need_64_bit
    find_jdk jdk || want_package openjdk-25-jdk-headless temurin-25-jdk
    find_jdk jdk || download_jdk || true
    require_jdk jdk
    export JAVA_HOME=$jdk_home
}

# Red Hat's and Fedora's JDKs have their JMOD files in a separate package. jlink can work without them, as Temurin's does,
# but not from a runtime whose files the distribution has modified.
need_jmods() {
    local owner
    [[ ! -e $JAVA_HOME/jmods/java.base.jmod && $(package_manager) == dnf ]] || return 0
    owner=$(rpm -qf --queryformat '%{NAME}' "$JAVA_HOME/bin/jlink" 2>/dev/null) || return 0
    [[ $owner != java-*-openjdk-devel* ]] || install_packages "${owner/-devel/-jmods}"
}

# Succeeds when something that the product is made of changed after the last good build. Directories count too:
# a removed file changes its directory.
is_stale() {
    [[ -e $root/target/built && -x $root/cli/target/dist/bin/warren ]] || return 0
    [[ -n $(find "$root"/pom.xml "$root"/.mvn "$root"/packaging "$root"/*/pom.xml "$root"/*/src/main \
        -newer "$root/target/built" -print -quit 2>/dev/null) ]]
}

# A source archive records its commit in a file.
need_git_for_checkout() { [[ ! -e $root/.git ]] || need_commands git; }

# Builds the product unless it is up to date. Of several that start at once one builds and the others wait.
build_if_stale() {
    if ! is_stale; then
        # A commit changes no source file, so it does not make the build stale.
        [[ ! -w $root/cli/target/dist ]] || "$root/packaging/record-commit" "$root/cli/target/dist"
        return 0
    fi
    if [[ ! -w $root ]]; then
        [[ -x $root/cli/target/dist/bin/warren ]] || die "$root is not writable and not built: run ./warren there as its owner"
        return 0
    fi
    mkdir -p "$root/target"
    need_commands flock
    exec 9>"$root/target/build.lock"
    flock 9
    is_stale && build_product
    exec 9>&-
}

# What changes while a build runs is newer than its stamp.
begin_build() {
    mkdir -p "$root/target"
    # Maven misses a change that keeps an old modification time, as in `mv File.java.bak File.java`.
    [[ ! -e $root/target/built ]] ||
        find "$root" \( -name target -o -name node_modules -o -name .git \) -prune -o -path "$root/*/src/*" \
            -type f -cnewer "$root/target/built" ! -newer "$root/target/built" -exec touch {} +
    # Maven also misses a new version, which it compiles into each module's descriptor.
    [[ ! $root/pom.xml -nt $root/target/built ]] ||
        find "$root"/*/src -name module-info.java -exec touch {} +
    touch "$root/target/built.new"
}

end_build() { mv "$root/target/built.new" "$root/target/built"; }

build_product() {
    local log="$root/target/build.log" started=$SECONDS
    need_jdk
    need_commands mvn clang cmp find
    need_git_for_checkout
    say "building; the first time this fetches libraries and takes a minute or two ($log)"
    begin_build
    # Without the checks of ./dev, whose compiler plugin takes two thirds of the time.
    touch "$root/target/unchecked"
    (cd "$root" && exec mvn -B -pl cli -am package -Dmaven.test.skip=true -Dspotless.check.skip=true \
        -Derrorprone.run=-XDunchecked) \
        >"$log" 2>&1 </dev/null 9>&- || {
        grep -m 4 -E '[.]java:|Failed to exec|Could not' "$log" >&2
        die "the build failed; all of it is in $log"
    }
    end_build
    say "built in $((SECONDS - started)) s"
}
