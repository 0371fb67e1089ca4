# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# The pinned JDK. It is the oldest that a release may bundle, and is downloaded where no suitable JDK is installed.
# Sourced by setup.sh.

# To update, take the version and the sums from 25/jdk/*/*/Dockerfile in github.com/adoptium/containers.
jdk_version=25.0.5.1+2
jdk_mirror=${WARREN_JDK_MIRROR:-https://github.com/adoptium/temurin25-binaries/releases/download}
declare -A jdk_sha256=(
    [x64]=760f91b22c3efc9bd1b64ff950598231be82928cc807e30691a0e7a2995a62c0
    [aarch64]=c37879e0d08eeb1baa69fcbb7758cd455b7b1c0ceab1e2a136ccb1713c530984
)

# may_release_java NAME <RELEASE_FILE: succeeds if the `release` file of a JDK or a bundled runtime names the pinned
# version or a later one. Otherwise it says why not. Tests of the packages set WARREN_ALLOW_OLD_JDK=1.
may_release_java() {
    local version oldest=${jdk_version%+*}
    version=$(sed -n 's/^JAVA_VERSION="\([0-9.]*\)"$/\1/p')
    [[ ${WARREN_ALLOW_OLD_JDK:-} != 1 ]] || return 0
    printf '%s\n' "$oldest" "$version" | sort --version-sort --check=quiet && return
    say "$1 has Java ${version:-of an unknown version}, but a release needs the security fixes of $oldest"
    return 1
}

# One of the directories that find_jdk searches. Root's is shared, so that services and other users find it too.
jdk_cache() {
    if [[ ${WARREN_JDK_CACHE:-} ]]; then
        echo "$WARREN_JDK_CACHE"
    elif is_root; then
        echo /var/cache/warren
    else
        echo "${XDG_CACHE_HOME:-$HOME/.cache}/warren"
    fi
}

downloaded_jdk() { echo "$(jdk_cache)/jdk-${jdk_version/+/_}"; }

# download URL FILE
download() {
    has curl || has wget || install_packages curl ca-certificates
    if has curl; then
        curl --fail --silent --show-error --location --connect-timeout 30 --speed-time 60 --output "$2" "$1"
    else
        wget --no-verbose --tries=1 --timeout=60 --output-document="$2" "$1"
    fi
}

# Downloads the JDK into the cache, or says why not and fails. Only a verified, complete JDK gets its final name.
download_jdk() (
    architecture=$(userland_architecture)
    architecture=${architecture/amd64/x64}
    architecture=${architecture/arm64/aarch64}
    expected=${jdk_sha256[$architecture]:-}
    [[ $expected ]] || die "no JDK download is pinned for $architecture"
    url=$jdk_mirror/jdk-${jdk_version/+/%2B}/OpenJDK25U-jdk_${architecture}_linux_hotspot_${jdk_version/+/_}.tar.gz
    cache=$(jdk_cache)
    destination=$(downloaded_jdk)
    partial=$cache/partial-jdk

    need_commands flock tar gzip
    umask 022
    { mkdir -p "$cache" && exec 7<"$cache" && flock 7; } || die "cannot use $cache; set WARREN_JDK_CACHE to another directory"
    ! is_jdk_25 "$destination" jdk || exit 0 # a concurrent run was first
    trap 'rm -rf "$partial"' EXIT
    rm -rf "$partial" "$destination"
    mkdir -p "$partial/jdk" || exit 1

    say "downloading Eclipse Temurin $jdk_version into $cache"
    download "$url" "$partial/archive" || die "could not download $url"
    read -r actual _ < <(sha256sum <"$partial/archive")
    [[ $actual == "$expected" ]] || die "wrong checksum for $url: SHA-256 is $actual, expected $expected"
    tar -xzf "$partial/archive" -C "$partial/jdk" --strip-components=1 --no-same-owner --no-same-permissions ||
        die "could not unpack the JDK in $cache"
    "$partial/jdk/bin/java" --version >/dev/null ||
        die "the downloaded JDK does not run here: it needs glibc, and $cache must not be mounted noexec"
    mv "$partial/jdk" "$destination"
)
