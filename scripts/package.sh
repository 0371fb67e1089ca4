# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Builds the release packages. Sourced by ./dev and ./warren.

root=${root:?}

# package_command [--quick|--release] [FORMAT...]
package_command() {
    local argument kind=full formats=() defaults=(deb rpm tar) for_release=''
    for argument; do
        case $argument in
            --quick) kind=quick ;;
            --release) for_release=yes defaults+=(sbom) ;;
            deb | rpm | tar | sbom) [[ " ${formats[*]} " == *" $argument "* ]] || formats+=("$argument") ;;
            *) die "usage: ./dev package [--quick|--release] [deb|rpm|tar|sbom...]" ;;
        esac
    done
    ((${#formats[@]} > 0)) || formats=("${defaults[@]}")
    if [[ $for_release ]]; then
        [[ $kind != quick ]] || die "--quick and --release cannot be combined"
        need_git_for_checkout
        case $("$root/packaging/describe-commit") in
            *-dirty*) die "a release needs a clean checkout; see git status" ;;
            unknown*) die "a release needs a Git checkout, or a source archive from git archive" ;;
        esac
        use_portable_jdk || return
    fi
    [[ $kind == quick && -d $root/cli/target/dist/lib ]] || build_if_stale
    build_packages "$root/target/packages" "$kind" "${formats[@]}" && ls -1sh "$root"/target/packages/*
}

# Selects a Temurin that is at least as new as the pin. A distribution's JDK would tie the packages to this machine's glibc.
use_portable_jdk() {
    need_64_bit
    find_jdk jdk && grep -q '^IMPLEMENTOR="Eclipse Adoptium"' "${jdk_home:?}/release" &&
        may_release_java "$jdk_home" <"$jdk_home/release" && return
    download_jdk || return
    WARREN_JAVA_HOME=$(downloaded_jdk)
    export WARREN_JAVA_HOME
}

# package_version POM COMMIT_FILE: prints VERSION-REVISION, such as 0.2.0-20261231120000.g0123456789ab. dpkg and RPM
# both compare the version first, in which 0.3.0~rc1 precedes 0.3.0, and then the commit's time.
package_version() {
    local version commit time
    version=$(sed -n '0,/<version>/s,.*<version>\(.*\)</version>.*,\1,p' "$1" | tr - '~')
    read -r commit time <"$2"
    if [[ $commit == unknown ]]; then echo "$version-$time"; else echo "$version-$time.g${commit/-/.}"; fi
}

# build_packages OUTPUT full|local|quick FORMAT...: replaces the directory OUTPUT once every format is built. Only `full`
# compresses fully, which takes minutes. A quick package has no AOT caches.
build_packages() (
    output=$1 work=$root/target/packaging stage_options=() format_options=()
    [[ $2 != quick ]] || stage_options=(--quick)
    [[ $2 == full ]] || format_options=(--fast-compression)
    shift 2
    need_64_bit
    [[ $(userland_architecture) =~ ^(amd64|arm64)$ ]] || die "packages need an amd64 or arm64 machine"
    need_jdk
    need_jmods
    need_commands flock find strip unzip gzip tar
    umask 022
    mkdir -p "$root/target" && exec 9>"$root/target/build.lock" && flock 9 || exit 1
    rm -rf "$work" && mkdir -p "$work/output" && cd "$work" || exit 1
    say "linking the Java runtime"
    "$root/packaging/stage" "$root/cli/target/dist" "$work/tree" "${stage_options[@]}" || die "could not stage the package"
    version=$(package_version "$root/pom.xml" "$work/tree/usr/lib/warren/commit")
    for format; do
        say "building the $format package"
        "$root/packaging/build-$format" "$work/tree" "$version" "$work/output" "${format_options[@]}" ||
            die "could not build the $format package"
    done
    (cd output && sha256sum warren* >SHA256SUMS) && rm -rf "$output" && mv output "$output" && rm -rf "$work"
)
