# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Runs all jobs of a test run within one CPU budget. Sourced by ./dev.
#
# As many jobs as there are cores may always run. Most system tests wait for timers, so further jobs start while the
# cores are less than 85% busy. The longest jobs start first, according to durations.tsv. The budget exists because an
# overloaded machine makes Warren's own timeouts expire.
#
# A job is the build, a linter, a guest, a system test class, or a module's other classes. To update durations.tsv, copy
# target/test-results/durations.tsv after `./dev test --all`. Any class that you add to the file becomes a job of its own.

root=${root:?}

declare -A job_commands=() job_kinds=() running_jobs=()

# [job_kind=KIND] job NAME COMMAND...: adds a job for run_jobs. The command finds its directory in $job_directory. If it
# records no results there, it counts as one test. A resumed run skips the jobs that had finished. The kinds are:
#   setup   prepares other jobs. Only its failure is counted, and a resumed run repeats it
#   alone   checks real deadlines, so it runs last, and without other jobs
job() {
    job_kinds[$1]=${job_kind:-}
    [[ ${job_kind:-} != setup && -e $(directory_of "$1")/finished ]] || job_commands[$1]=$(printf '%q ' "${@:2}")
}

directory_of() { echo "${results:?}/${1//[^A-Za-z0-9.]/_}"; }

# Prints the names of the added jobs. A variant, as in "agent [seed 7]", has the duration of the plain job.
longest_first() {
    local name
    for name in "${!job_commands[@]}"; do echo "$name"$'\t'"${job_kinds[$name]}"; done | LC_ALL=C sort |
        awk -F '\t' 'NR == FNR { seconds[$2] = $1; next }
            { name = $1; sub(/ \[.*/, "", name); print ($2 == "alone" ? -1 : name in seconds ? seconds[name] : 60) "\t" $1 }
        ' "$root/scripts/durations.tsv" - | sort -srn | cut -f 2
}

# Updates `usage`, the number of busy cores in hundredths, averaged over about three seconds.
measure_usage() {
    local user nice system irq softirq busy load now
    read -r now _ </proc/uptime
    now=$((10#${now/./}))
    read -r _ user nice system _ _ irq softirq _ </proc/stat
    busy=$((user + nice + system + irq + softirq)) # in hundredths of a second, like `now`
    ((now <= ${measured_at:=$now})) || usage=$(((14 * usage + 100 * (busy - was_busy) / (now - measured_at)) / 15))
    measured_at=$now was_busy=$busy
    read -r load _ </proc/loadavg
    peak_load=$((10#${load/./} > ${peak_load:-0} ? 10#${load/./} : ${peak_load:-0}))
}

# Prints how many jobs fit into memory, at 2 GB each.
memory_limit() { awk '$1 == "MemTotal:" { print int($2 / 2e6) + 1 }' /proc/meminfo; }

# has_room NAME: whether the budget allows this job to start now.
has_room() {
    local running=${#running_jobs[@]}
    ((running == 0)) || { [[ ${job_kinds[$1]} != alone ]] && ((running < limit && (running < cores || usage < 85 * cores))); }
}

# Runs the added jobs. Succeeds if all of them passed.
run_jobs() {
    local cores=${WARREN_TEST_CORES:-$(nproc)} limit queue next=0 usage=0 pid status=0 reported=$SECONDS
    [[ $cores =~ ^[1-9][0-9]*$ ]] || die "WARREN_TEST_CORES must be a positive number"
    # Linux's default limits on neighbour entries and inotify instances fit only about a dozen clusters.
    limit=$(printf '%s\n' "$(memory_limit)" $((3 * cores)) 12 | sort -n | head -n 1)
    mapfile -t queue < <(longest_first)
    trap stop_jobs HUP INT TERM
    while ((next < ${#queue[@]} || ${#running_jobs[@]} > 0)); do
        measure_usage
        if ((next < ${#queue[@]})) && has_room "${queue[next]}"; then
            start_job "${queue[next++]}"
            usage=$((usage + 50)) # until the average reflects the new job
        fi
        sleep 0.2
        for pid in "${!running_jobs[@]}"; do
            ! kill -0 "$pid" 2>/dev/null || continue
            finish_job "${running_jobs[$pid]}" "$((next - ${#running_jobs[@]} + 1))/${#queue[@]}" || status=1
            unset "running_jobs[$pid]"
            reported=$SECONDS
        done
        if ((SECONDS - reported >= 30)); then
            progress "running: $(printf '%s, ' "${running_jobs[@]}")$((${#queue[@]} - next)) more to start"
            reported=$SECONDS
        fi
    done
    job_commands=()
    return "$status"
}

# Each job gets its own process group, so that stop_jobs reaches all of its processes.
start_job() {
    local job_directory TIMEFORMAT='%0R %0U %0S'
    job_directory=$(directory_of "$1")
    mkdir -p "$job_directory"
    rm -f "$job_directory"/{status,results.tsv}
    set -m
    { time {
        (eval "${job_commands[$1]}")
        echo $? >"$job_directory/status"
    } >"$job_directory/log" 2>&1; } 2>"$job_directory/time" </dev/null 6<&- &
    running_jobs[$!]=$1
    set +m
}

stop_jobs() {
    local pid
    for pid in "${!running_jobs[@]}"; do kill -TERM -- "-$pid" 2>/dev/null; done
    say interrupted
    exit 130
}

# finish_job NAME POSITION: completes the job's results and prints them. Fails if one of them is a failure.
finish_job() {
    local job_directory status seconds user system
    job_directory=$(directory_of "$1")
    status=$(cat "$job_directory/status" 2>/dev/null)
    read -r seconds user system <"$job_directory/time"
    if [[ $status != 0 ]]; then
        record failed "$1" "exit status ${status:-unknown}"
        tail -n 60 "$job_directory/log" >&2
    fi
    [[ -s $job_directory/results.tsv || ${job_kinds[$1]} == setup ]] || record passed "$1"
    record job "$1" "$((seconds))" "$((user + system))"
    touch "$job_directory/finished"
    progress "$2 $1, $((seconds)) s: $(count_results "$job_directory/results.tsv" | tail -n 1 | sed 's/^0 passed, 0 failed, 0 skipped/done/')"
    ! count_results "$job_directory/results.tsv" | grep -a ^FAILED >&2
}
