# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Gives a test run its seed, and sums up its results. Sourced by ./dev.
#
# Each job has a directory in $results, with its output in `log` and these tab-separated lines in `results.tsv`:
#   passed|failed|skipped   NAME   REASON
#   omitted                 NAME   REASON                  a skipped test that the summary counts but does not name
#   class|job               NAME   SECONDS   CPU_SECONDS

root=${root:?}

results=$root/target/test-results

in_ci() { [[ ${CI:-false} != false ]]; }

# Each commit has its own seed, in a checkout and in a source archive. A tree of unknown origin has the seed 1.
commit_seed() {
    local commit
    commit=$("$root/packaging/describe-commit")
    if [[ $commit == unknown* ]]; then echo 1; else echo $((16#${commit:0:7} + 1)); fi
}

new_seed() { echo $((RANDOM * 32768 + RANDOM + 1)); }

progress() { say "$(printf '[%d:%02d]' $((SECONDS / 60)) $((SECONDS % 60))) $1"; }

# record FIELD...: adds a line to the results of the current job.
record() (IFS=$'\t' && echo "$*" >>"${job_directory:?}/results.tsv")

# Only the default tier may skip what this machine cannot run, and not in CI.
may_skip() { ! in_ci && [[ ${tier:-} == ci ]]; }

# record_unavailable NAME REASON: for a check that cannot run on this machine.
record_unavailable() { if may_skip; then record skipped "$@"; else record failed "$@"; fi; }

# Two runs would replace each other's classes and results. The jobs do not inherit the lock.
lock_checkout() {
    need_commands flock
    { exec 6<"$root" && flock --nonblock 6; } || die "another test run is using $root"
    [[ ! $(find "$root/target" "$root"/{,testing/}*/target ! -uid "$EUID" ! -type l ! -writable -print -quit 2>/dev/null) ]] ||
        die "another user, such as root, has built in this checkout; run: sudo chown -R $EUID $(printf %q "$root")"
}

# counted COMMAND...: a test run that starts afresh.
counted() {
    lock_checkout
    rm -rf "$results"
    run_and_summarize "$@"
}

# run_and_summarize COMMAND...: runs a command that adds jobs, and then the jobs. The summary decides the exit status.
run_and_summarize() {
    local job_directory=$results/plan
    : "${WARREN_SEED:=$(commit_seed)}"
    # libFuzzer takes 0 as a request for a random seed.
    [[ $WARREN_SEED =~ ^[1-9][0-9]{0,9}$ ]] || die "WARREN_SEED must be a positive number of at most 10 digits, without leading zeros"
    rm -rf "$job_directory"
    { mkdir -p "$job_directory" && : >"$job_directory/results.tsv"; } || die "cannot write $results"
    say "WARREN_SEED=$WARREN_SEED; the output of each job is in $results"
    if "$@"; then
        run_jobs
        rm -f "$results/resumable"
    elif ! grep -q ^failed "$results"/*/results.tsv; then
        record failed "test run" "ended early"
    fi
    awk -F '\t' '$1 == "class" { print $3 "\t" $4 "\t" $2 }' "$results"/*/results.tsv | LC_ALL=C sort -rn >"$results/classes.tsv"
    awk -F '\t' '$1 == "job" && $2 !~ /\[/ { print $3 "\t" $2 }' "$results"/*/results.tsv >"$results/durations.tsv"
    awk 'NR == 1 { print "The slowest test classes:" } NR <= 10 { printf "%6d s, %4d s of CPU  %s\n", $1, $2, $3 }' "$results/classes.tsv" >&2
    progress "finished with WARREN_SEED=$WARREN_SEED and a peak load average of $((${peak_load:=0} / 100)).$((peak_load / 10 % 10))"
    count_results "$results"/*/results.tsv
}

# count_results FILE...: names the skipped and failed tests, and prints the totals. Succeeds only if something passed and
# nothing failed.
count_results() {
    awk -F '\t' '
        { total[$1]++; output = FILENAME; sub(/results.tsv$/, "log", output) }
        $1 == "omitted" { omitted[$3]++ }
        $1 == "skipped" { print "SKIPPED " $2 ": " $3 }
        $1 == "failed" { failures = failures "FAILED " $2 ": " $3 (output ~ /\/plan\/log$/ ? "" : " (see " output ")") "\n" }
        END {
            for (reason in omitted) print "SKIPPED " omitted[reason] " tests: " reason
            printf "%s%d passed, %d failed, %d skipped\n", failures, total["passed"], total["failed"], total["skipped"] + total["omitted"]
            exit !(total["passed"] > 0 && total["failed"] == 0)
        }' "$@"
}
