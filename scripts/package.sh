# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Builds the release packages. Sourced by ./dev and ./warren.

root=${root:?}

# package_command [--quick] [FORMAT...]
package_command() {
    local argument kind=release formats=()
    for argument; do
        case $argument in
            --quick) kind=quick ;;
            deb | rpm | tar) [[ " ${formats[*]} " == *" $argument "* ]] || formats+=("$argument") ;;
            *) die "usage: ./dev package [--quick] [deb|rpm|tar...]" ;;
        esac
    done
    ((${#formats[@]} > 0)) || formats=(deb rpm tar)
    [[ $kind == quick && -d $root/cli/target/dist/lib ]] || build_if_stale
    build_packages "$root/target/packages" "$kind" "${formats[@]}" && ls -1sh "$root"/target/packages/*
}

# build_packages OUTPUT release|local|quick FORMAT...: replaces the directory OUTPUT once every format is built. Only a
# release is compressed fully, which takes minutes. A quick package has no AOT caches.
build_packages() (
    output=$1 work=$root/target/packaging stage_options=() format_options=()
    [[ $2 != quick ]] || stage_options=(--quick)
    [[ $2 == release ]] || format_options=(--fast-compression)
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
    "$root/packaging/stage" "$root/cli/target/dist/lib" "$work/tree" "${stage_options[@]}" || die "could not stage the package"
    version=$(sed -n '0,/<version>/s,.*<version>\(.*\)</version>.*,\1,p' "$root/pom.xml" | tr - '~')
    for format; do
        say "building the $format package"
        "$root/packaging/build-$format" "$work/tree" "$version" "$work/output" "${format_options[@]}" ||
            die "could not build the $format package"
    done
    (cd output && sha256sum warren* >SHA256SUMS) && rm -rf "$output" && mv output "$output" && rm -rf "$work"
)
