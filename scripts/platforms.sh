# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Runs tests with the kernel, nft or Docker of a Debian suite. Sourced by ./dev.

root=${root:?}

debian_suites=(bullseye bookworm trixie)
default_suite=bookworm

need_suite() { [[ " ${debian_suites[*]} " == *" $1 "* ]] || die "unknown suite $1; choose from: ${debian_suites[*]}"; }

# nft_directory SUITE: prints a directory for PATH that contains only the suite's nft.
nft_directory() {
    local packages directory=$root/target/nft/$1
    packages=$("$root/systemtest/debian-root" "$1" nftables) &&
        install -D "$packages/wrap/nft" "$directory/nft" &&
        "$directory/nft" --version >&2 &&
        echo "$directory"
}

# nft_tests SUITE: the anti-spoofing and no-plaintext tests with the suite's nft.
nft_tests() {
    local nft
    nft=$(nft_directory "$1") || return
    PATH=$nft:$PATH run_profile "nft of $1" nft
}

# kernel_tests SUITE [JUNIT_OPTION...]: the tests tagged `kernel`, in a guest with the suite's kernel and nft.
kernel_tests() {
    local suite=$1 shared=${results:?}/guest-$1 log=$results/guest-$1.log variant='' status
    shift
    [[ $suite == "$default_suite" ]] || variant="kernel of $suite"
    mkdir -p "$shared"
    say "the output of the $suite guest is in $log"
    (run_guest "$suite" "$shared" "$@") >"$log" 2>&1
    status=$?
    ((status == 0)) || tail -n 100 "$log" >&2
    if grep -aq 'guest: Linux' "$log"; then
        record_console_run "$status" "$variant" "$shared"
    else
        record_unavailable "$suite guest" "did not boot; see $log"
        [[ $variant ]] || list_tests excluded "no guest" kernel agent
    fi
}

run_guest() {
    local suite=$1 shared=$2 nft classes flags previous=''
    shift 2
    ((EUID == 0)) || die "the guest needs root"
    nft=$(nft_directory "$suite") || return
    read -ra flags < <(node_jvm_flags)
    # Only long tests need the previous release, and the guest cannot build it.
    [[ $* =~ --exclude-tag.long ]] || previous=$("$root/systemtest/old-release" 110ed4d3) || return
    # Scanning the class path is slow under emulation.
    mapfile -t classes < <(test_classes agent '@Tag[(]"kernel"[)]')
    WARREN_GUEST_SUITE=$suite "$root/systemtest/guest" "$shared" \
        env PATH="$nft:/usr/sbin:/usr/bin:/sbin:/bin" JAVA_HOME="$JAVA_HOME" WARREN_JAVA_OPTS="${flags[*]}" \
        "$JAVA_HOME/bin/java" "${flags[@]}" -cp "$(class_path agent)" -Dwarren.seed="${WARREN_SEED:?}" \
        -Dwarren.launcher="$root/cli/target/dist/bin/warren" -Dwarren.previous="$previous" -Dwarren.patience=240 \
        "${junit_console[@]:?}" --fail-if-no-tests --details testfeed --reports-dir /run/guest \
        --include-tag kernel "${classes[@]/#/--select-class=}" "$@"
}

# kernel_command [SUITE [JUNIT_OPTION...]]
kernel_command() {
    local suite=${1:-$default_suite}
    need_suite "$suite"
    ready_for_tests
    step build build -DskipTests && step "$suite guest" kernel_tests "$suite" "${@:2}"
}

# nft_command [SUITE...]
nft_command() {
    local suite
    (($# > 0)) || set -- "${debian_suites[@]}"
    for suite; do need_suite "$suite"; done
    ready_for_tests
    step build build -DskipTests || return
    for suite; do step "nft of $suite" nft_tests "$suite"; done
}
