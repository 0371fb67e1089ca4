# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# The pinned JDK for distributions that have no JDK 25. Sourced by setup.sh.

# To update, take the version and the sums from 25/jdk/*/*/Dockerfile in github.com/adoptium/containers.
jdk_version=25.0.4+7
jdk_mirror=${WARREN_JDK_MIRROR:-https://github.com/adoptium/temurin25-binaries/releases/download}
declare -A jdk_sha256=(
    [x64]=e58fcdcd637b25c03ca84cbbcefc70d11efb8f4b4cbd05decc9f661769d77f94
    [aarch64]=621f7196f0b682fb557da58bec89bd7dfe5419811fe1c0ba75c9cc8432f084c7
)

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
