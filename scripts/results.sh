# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Collects test results in the format that count-results.awk describes. Sourced by ./dev.

root=${root:?}

results=$root/target/test-results
# A file for each enclosing step, with the results recorded during that step.
step_results=()

in_ci() { [[ ${CI:-false} != false ]]; }

# Prints the seed for CI: each commit tries another one, and a rerun of a commit repeats it. Without Git it is 1.
commit_seed() {
    local commit
    commit=$(git -C "$root" rev-parse HEAD 2>/dev/null) || commit=0
    echo $((16#${commit:0:7} + 1))
}

# progress TEXT: prints it with the time since the run began.
progress() { say "$(printf '[%d:%02d]' $(((SECONDS - run_began) / 60)) $(((SECONDS - run_began) % 60))) $1"; }

# counted COMMAND...: runs a command that records results, then prints the summary. The summary decides the exit status.
counted() {
    local run_began=$SECONDS
    ! in_ci || : "${WARREN_SEED:=$(commit_seed)}"
    : "${WARREN_SEED:=$((RANDOM * 32768 + RANDOM + 1))}"
    # libFuzzer takes 0 as a request for a random seed.
    [[ $WARREN_SEED =~ ^[1-9][0-9]{0,9}$ ]] || die "WARREN_SEED must be a positive number of at most 10 digits"
    rm -rf "$results"
    mkdir -p "$results"
    touch "$results/results.tsv" "$results/times.tsv"
    say "WARREN_SEED=$WARREN_SEED"
    fail_unless_recorded "test run" "$@"
    print_slowest_classes >&2
    say "took $((SECONDS - run_began)) s with WARREN_SEED=$WARREN_SEED"
    awk -f "$root/scripts/count-results.awk" "$results/results.tsv"
}

print_slowest_classes() {
    [[ -s $results/times.tsv ]] || return 0
    echo "The slowest test classes:"
    sort -rn "$results/times.tsv" | awk -F '\t' 'NR <= 10 { printf "%6d s  %s\n", $1, $2 }'
}

# Concurrent jobs share the file, so each appends under a lock.
append_results() { { flock 1 && tee -a "${step_results[@]}"; } >>"$results/results.tsv"; }

# record OUTCOME VARIANT NAME [REASON]
record() { printf '%s\t%s\t%s\t%s\n' "$1" "$2" "$3" "${4:-}" | append_results; }

# record_reports VARIANT FILE...: records the test cases of JUnit XML reports.
record_reports() {
    local variant=$1 report
    shift
    for report; do
        [[ ! -e $report ]] ||
            awk -v variant="$variant" -v times="$results/times.tsv" -f "$root/scripts/read-report.awk" "$report" | append_results
    done
}

# record_unavailable NAME REASON: a check that cannot run here. That is a failure in CI.
record_unavailable() {
    if in_ci; then record failed '' "$@"; else record skipped '' "$@"; fi
}

# fail_unless_recorded NAME COMMAND...: for a command that records its own failures, but may be killed or exit first.
fail_unless_recorded() {
    local status=0
    ("${@:2}") || status=$?
    if ((status > 128)); then
        record failed '' "$1" killed
    elif ((status != 0)) && ! grep -q ^failed "$results/results.tsv"; then
        record failed '' "$1" "ended early"
    fi
}

# step NAME COMMAND...: records a failure if the command fails. If the command succeeds but has recorded failed tests,
# the progress line shows their number.
step() {
    local began=$SECONDS status=0 recorded failures outcome
    recorded=$(mktemp "$results/step.XXXXXX")
    progress "started: $1"
    (step_results+=("$recorded") && "${@:2}") || status=$?
    outcome="exit status $status"
    if ((status == 0)) && failures=$(grep -c ^failed "$recorded"); then outcome="$failures failed"; fi
    rm -f "$recorded"
    progress "finished: $1, in $((SECONDS - began)) s with $outcome"
    ((status != 0)) || return 0
    record failed '' "$1" "exit status $status"
    return 1
}

# concurrently LIMIT [COMMAND...] <LINES: appends each line's words to the command and runs it in a job of its own, at
# most LIMIT at a time. Waits for all of them.
concurrently() (
    trap 'trap - TERM; kill 0' INT # background jobs ignore Ctrl-C
    while read -ra words; do
        while (($(jobs -rp | wc -l) >= $1)); do sleep 0.2; done
        # Each job checks its own status, which the shell forgets once the process ID is reused.
        fail_unless_recorded "background job" "${@:2}" "${words[@]}" </dev/null &
    done
    wait
)

# check NAME COMMAND...: counts a command as one test.
check() { step "$@" && record passed '' "$1"; }
