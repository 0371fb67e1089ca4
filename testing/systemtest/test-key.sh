# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# A throwaway signing key for tests of `./dev release`. Sourced after packaging/setup.sh.

# Creates the key `test` in a keyring of its own, which GnuPG then uses. Call delete_test_key on exit.
create_test_key() {
    need_commands gpg gpgconf
    test_keyring=$(mktemp -d) # short, because the agent's socket is in it
    export GNUPGHOME=$test_keyring
    gpg --quiet --batch --passphrase '' --quick-generate-key test rsa3072 sign never 2>/dev/null
}

delete_test_key() {
    [[ ${test_keyring:-} ]] || return 0
    gpgconf --homedir "$test_keyring" --kill all
    rm -rf "$test_keyring"
}
