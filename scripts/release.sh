# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# `./dev release`: checks its arguments and builds the packages for packaging/release/publish. Sourced by ./dev.

root=${root:?}
# shellcheck source=packaging/release/signing.sh
. "$root/packaging/release/signing.sh"

release_usage='usage: ./dev release --key KEY --url URL [--output DIRECTORY] [--download] [PACKAGES...]'

release_command() {
    local key='' url='' output=$root/target/release earlier=keep packages=()
    while (($# > 0)); do
        [[ $1 != --*=* ]] || set -- "${1%%=*}" "${1#*=}" "${@:2}"
        case $1 in
            --key | --url | --output)
                [[ ${2:-} ]] || die "$1 needs a value; $release_usage"
                printf -v "${1#--}" %s "$2"
                shift
                ;;
            --download) earlier=download ;;
            -h | --help) echo "$release_usage" && return ;;
            -*) die "$release_usage" ;;
            *)
                [[ -d $1 ]] || die "$1 is not a directory of packages"
                packages+=("$1")
                ;;
        esac
        shift
    done
    [[ $key && $url ]] || die "$release_usage"
    while [[ $url == */ ]]; do url=${url%/}; done
    # The URL is written into a script and into the configuration of apt and dnf, so it must be plain text in all three.
    [[ $url =~ ^https?://[][0-9A-Za-z.:-]+(/[0-9A-Za-z._~%+/-]*)?$ ]] ||
        die "--url must look like https://HOST/PATH, without credentials, a query or spaces"
    [[ $url == https:* ]] || say "warning: hosts get the public key from install.sh, so serve a release over HTTPS"
    need_commands gpg
    key=$(find_key "$key") || exit 1 # before the build, which takes minutes

    if ((${#packages[@]} == 0)); then
        package_command --release || exit 1
        packages=("$root/target/packages")
    fi
    "$root/packaging/release/publish" "$key" "$url" "$output" "$earlier" "${packages[@]}" || exit 1
    say "serve $output at $url; it has these versions: $(paste -sd ' ' "$output/versions/index")"
}
