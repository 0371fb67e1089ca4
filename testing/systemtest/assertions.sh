# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Assertions for the scripts that run inside a disposable root or a guest.

has() { grep -E "$@" >/dev/null; }

# fails_with REGEX COMMAND...
fails_with() {
    local output
    if output=$("${@:2}" 2>&1); then echo "$output" && return 1; fi
    grep -E "$1" <<<"$output" || { echo "$output" && return 1; }
}

# await COMMAND...: repeats the command until it succeeds, for at most $await_seconds. A machine that shares the
# current directory can end the waiting by creating the file `finished`.
await() {
    local deadline=$((SECONDS + ${await_seconds:-120}))
    until "$@" >/dev/null 2>&1; do
        if [[ $SECONDS -ge $deadline || -e finished ]]; then
            "$@" && return # once more, to show its output
            echo "gave up waiting for: $*" >&2
            return 1
        fi
        sleep 1
    done
}
