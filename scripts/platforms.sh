# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Runs tests with the kernel or nft of a Debian suite. Sourced by ./dev.

root=${root:?}

debian_suites=(bullseye bookworm trixie)
default_suite=bookworm

need_suite() { [[ " ${debian_suites[*]} " == *" $1 "* ]] || die "unknown suite $1; choose from: ${debian_suites[*]}"; }

# nft_directory SUITE: prints a directory for PATH that contains only the suite's nft.
nft_directory() {
    local packages directory=${job_directory:?}/bin
    packages=$("$root/testing/systemtest/debian-root" "$1" nftables) &&
        install -D "$packages/wrap/nft" "$directory/nft" &&
        "$directory/nft" --version >&2 &&
        echo "$directory"
}

# run_in_guest JAVA_ARGUMENT...: runs the current job's tests with the kernel and nft of WARREN_GUEST_SUITE.
run_in_guest() {
    local nft previous=''
    export WARREN_GUEST_SUITE=${WARREN_GUEST_SUITE:-$default_suite}
    # Only soak tests need an earlier release, and the guest cannot build it.
    if cut -f 3 "$job_directory/tests.tsv" | grep -qw soak; then previous=$("$root/testing/systemtest/old-release" 82335dca) || return; fi
    nft=$(nft_directory "$WARREN_GUEST_SUITE") && "$root/testing/systemtest/guest" "$job_directory" \
        env PATH="$nft:/usr/sbin:/usr/bin:/sbin:/bin" JAVA_HOME="$JAVA_HOME" WARREN_JAVA_OPTS="$(node_jvm_flags)" \
        "$JAVA_HOME/bin/java" -Dwarren.launcher="$root/cli/target/dist/bin/warren" -Dwarren.previous="$previous" \
        -Dwarren.patience=240 "$@" run /run/guest && return
    ! grep -aq 'guest: Linux' "$job_directory/log" || return
    record_unavailable "$WARREN_GUEST_SUITE guest" "did not boot: $(tail -n 1 "$job_directory/log")"
    awk -F '\t' '{ print "omitted\t" $1 "\tthe guest did not boot" } END { print "complete" }' "$job_directory/tests.tsv" >>"$job_directory/results.tsv"
}

# kernel_command [SUITE [-DPROPERTY=VALUE...]]
kernel_command() {
    export WARREN_GUEST_SUITE=${1:-$default_suite}
    need_suite "$WARREN_GUEST_SUITE"
    test_command --all -Dgroups=kernel -Dtest.excludedGroups= "${@:2}"
}

# nft_command [SUITE...]
nft_command() {
    local suite
    for suite; do need_suite "$suite"; done
    ready_for_tests
    compile_tests && plan_nft "$@"
}

# plan_nft [SUITE...]
plan_nft() {
    local suite
    for suite in "${@:-${debian_suites[@]}}"; do plan_tests "nft of $suite" nft WARREN_TEST_NFT="$suite"; done
}
