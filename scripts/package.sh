# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Builds the release packages. Sourced by ./dev and ./warren.

root=${root:?}

# package_command [--quick] [FORMAT...]
package_command() {
    local argument quick='' formats=()
    for argument; do
        case $argument in
            --quick) quick=--quick ;;
            deb | rpm | tar) [[ " ${formats[*]} " == *" $argument "* ]] || formats+=("$argument") ;;
            *) die "usage: ./dev package [--quick] [deb|rpm|tar...]" ;;
        esac
    done
    ((${#formats[@]} > 0)) || formats=(deb rpm tar)
    [[ $quick && -d $root/cli/target/dist/lib ]] || build_if_stale
    build_packages "$root/target/packages" "$quick" "${formats[@]}" && ls -1sh "$root"/target/packages/*
}

# build_packages OUTPUT QUICK FORMAT...: replaces the directory OUTPUT once every format is built.
build_packages() (
    output=$1 quick=$2 work=$root/target/packaging
    shift 2
    [[ $(uname -m) =~ ^(x86_64|aarch64)$ ]] || die "packages need an amd64 or arm64 machine"
    need_jdk
    need_jmods
    need_commands flock find strip unzip gzip tar
    umask 022
    mkdir -p "$root/target" && exec 9>"$root/target/build.lock" && flock 9 || exit 1
    rm -rf "$work" && mkdir -p "$work/output" && cd "$work" || exit 1
    say "linking the Java runtime"
    "$root/packaging/stage" "$root/cli/target/dist/lib" "$work/tree" "$quick" || die "could not stage the package"
    version=$(sed -n '0,/<version>/s,.*<version>\(.*\)</version>.*,\1,p' "$root/pom.xml" | tr - '~')
    for format; do
        say "building the $format package"
        "$root/packaging/build-$format" "$work/tree" "$version" "$work/output" "$quick" || die "could not build the $format package"
    done
    (cd output && sha256sum warren* >SHA256SUMS) && rm -rf "$output" && mv output "$output" && rm -rf "$work"
)
