# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Signs and verifies with a key in the caller's GnuPG keyring. Sourced by publish.

# The "!" selects the primary key. GnuPG would prefer the newest subkey, which installed hosts may not have.
#
# sign --detach-sign|--clearsign FILE SIGNATURE
sign() { gpg --quiet --yes --local-user "${key:?}!" --digest-algo SHA512 --armor --output "$3" "$1" "$2"; }

sign_rpm() {
    rpmsign --addsign --key-id "$key!" --digest-algo sha256 --define "__gpg $(command -v gpg)" "$1" >/dev/null
}

# verify_sums DIRECTORY: whether the key has signed the directory's SHA256SUMS.
verify_sums() { gpgv --keyring "${keyring:?}" "$1/SHA256SUMS.asc" "$1/SHA256SUMS" 2>/dev/null; }
