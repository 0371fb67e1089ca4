# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# `./dev release`: checks its arguments and builds the packages for packaging/release/publish. Sourced by ./dev.

root=${root:?}

release_usage='usage: ./dev release --key KEY --url URL [--output DIRECTORY] [--download] [PACKAGES...]'

# find_key NAME: prints the fingerprint of the only secret key of that name, if every supported system can verify it.
find_key() {
    local keys validity bits algorithm capabilities secret fingerprint
    keys=$(gpg --batch --with-colons --list-secret-keys -- "$1" 2>/dev/null |
        awk -F : '$1 == "sec" { key = $2 " " $3 " " $4 " " $12 " " ($15 == "#" ? "offline" : "here") }
            $1 == "fpr" && key { print key, $10; key = "" }') || true
    [[ $keys ]] || die "GnuPG has no secret key named $1; import it with gpg --import FILE, and pass its fingerprint"
    [[ $keys != *$'\n'* ]] || die "several secret keys are named $1; pass a fingerprint"
    read -r validity bits algorithm capabilities secret fingerprint <<<"$keys"
    [[ $validity != [eri] && $capabilities == *s* ]] || die "the key $1 has expired, is revoked, or can sign only with a subkey"
    [[ $secret == here ]] || die "GnuPG has only the subkeys of $1; releases are signed with the primary key, so import that"
    # Algorithm 1 is RSA, which every build of RPM and apt verifies.
    ((algorithm == 1 && bits >= 3072)) || die "the key $1 must be an RSA key of at least 3072 bits"
    echo "$fingerprint"
}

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
