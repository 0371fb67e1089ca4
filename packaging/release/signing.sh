# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Signs and verifies with a key in the caller's GnuPG keyring. Sourced by publish.

# find_key NAME: prints the fingerprint of the only secret key of that name, if every supported system can verify it.
find_key() {
    local keys validity bits algorithm capabilities fingerprint
    keys=$(gpg --batch --with-colons --list-secret-keys -- "$1" 2>/dev/null |
        awk -F : '$1 == "sec" { key = $2 " " $3 " " $4 " " $12 } $1 == "fpr" && key { print key, $10; key = "" }') || true
    [[ $keys ]] || die "GnuPG has no secret key named $1; import it with gpg --import FILE, and pass its fingerprint"
    [[ $keys != *$'\n'* ]] || die "several secret keys are named $1; pass a fingerprint"
    read -r validity bits algorithm capabilities fingerprint <<<"$keys"
    [[ $validity != [eri] && $capabilities == *s* ]] || die "the key $1 has expired, is revoked, or can sign only with a subkey"
    # Algorithm 1 is RSA, which every build of RPM and apt verifies.
    ((algorithm == 1 && bits >= 3072)) || die "the key $1 must be an RSA key of at least 3072 bits"
    echo "$fingerprint"
}

# The "!" selects the primary key. GnuPG would prefer the newest subkey, which installed hosts may not have.
#
# sign --detach-sign|--clearsign FILE SIGNATURE
sign() { gpg --quiet --yes --local-user "${key:?}!" --digest-algo SHA512 --armor --output "$3" "$1" "$2"; }

sign_rpm() {
    rpmsign --addsign --key-id "$key!" --digest-algo sha256 --define "__gpg $(command -v gpg)" "$1" >/dev/null
}

# verify_sums DIRECTORY: whether the key has signed the directory's SHA256SUMS.
verify_sums() { gpgv --keyring "${keyring:?}" "$1/SHA256SUMS.asc" "$1/SHA256SUMS" 2>/dev/null; }
