# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Other kernels, versions and packages, and new seeds: the checks that `./dev test --all` leaves out. Sourced by ./dev.

root=${root:?}

soaks=(packages upgrades arm64 kernels nft docker large seeds explore fuzz alone)

# soak_command [PART [REGEX]]: an interrupted run resumes if its arguments, its files and any given seed are the same.
soak_command() {
    local results=$root/target/soak-results/${1:-whole} inputs earlier_inputs='' earlier_seed=''
    [[ $# == 0 || " ${soaks[*]} " == *" $1 "* ]] || die "unknown soak $1; choose from: ${soaks[*]}"
    lock_checkout
    inputs=$({ echo "$*" && source_files -print0 | LC_ALL=C sort -z | xargs -0 sha256sum; } | sha256sum | cut -d ' ' -f 1)
    [[ ! -e $results/resumable ]] || read -r earlier_inputs earlier_seed <"$results/resumable"
    if [[ $inputs == "$earlier_inputs" && ${WARREN_SEED:=$earlier_seed} == "$earlier_seed" ]]; then
        say "resuming an interrupted run; to start again instead, delete $results"
    else
        rm -rf "$results" && mkdir -p "$results"
        echo "$inputs ${WARREN_SEED:=$(new_seed)}" >"$results/resumable"
    fi
    run_and_summarize run_soaks "$@"
}

run_soaks() {
    local soak selected=("${1:-${soaks[@]}}")
    ready_for_tests
    compile_tests || return
    for soak in "${selected[@]}"; do
        "soak_$soak" "${2:-}"
        run_jobs || true # the summary counts the failures
    done
}

# classes_with SOURCE_REGEX NAME_REGEX: prints the full names of the test classes that match both.
classes_with() {
    grep -rlE --include='*Test.java' -- "$1" "$root"/{,testing/}*/src/test/java | sed 's,.*/src/test/java/,,; s/[.]java$//; s,/,.,g' | grep -E -- "$2"
}

# soak_seeds REGEX: every class that reads the seed, with 50 consecutive seeds.
soak_seeds() {
    local seed classes
    classes=$(classes_with '"warren[.]seed"|extends TwoPermanentNodes|new RuleTestNode' "$1" | grep -v ExploreTest |
        grep -Fxf <(awk -F '\t' '$3 !~ /kernel|soak/ { print $1 }' "$results/tests.tsv") | paste -sd ,)
    for ((seed = WARREN_SEED; seed < WARREN_SEED + 50; seed++)); do
        plan_tests "seed $seed" ci -Dtest="${classes:-none}" -Dtest.excludedGroups=kernel,soak -Dwarren.seed="$seed"
    done
}

soak_explore() {
    local seed
    for ((seed = WARREN_SEED; seed < WARREN_SEED + 50; seed++)); do
        plan_tests "seed $seed" benchmark -Dtest=ExploreTest#newScenariosPass -Dwarren.seed="$seed"
    done
}

# soak_alone REGEX: each test in a JVM of its own, for the classes whose tests share a fixture. Each round runs one test
# of each class, because several copies of a large fixture would overload the machine.
soak_alone() {
    local round test current=1
    while read -r round test; do
        ((round == current)) || run_jobs
        current=$round
        plan_tests "${test##*.} alone" ci -Dtest="$test" -Dtest.excludedGroups=
    done < <(awk -F '\t' '$3 !~ /kernel|soak/ { print ++count[$1], $1 "#" $2 }' "$results/tests.tsv" |
        grep -Ff <(classes_with '@BeforeAll|PER_CLASS' "$1" | sed 's/$/#/') | sort -n)
}

soak_large() { plan_tests large large; }

soak_nft() { plan_nft; }

soak_docker() { plan_tests "Docker 20.10" oldest-docker; }

soak_fuzz() { plan_fuzzing "${WARREN_FUZZ_SECONDS:-30}" "$1"; }

# soak_kernels REGEX
soak_kernels() {
    local suite
    for suite in "${debian_suites[@]:?}"; do
        [[ ! $suite =~ $1 ]] || plan_tests "$suite" all -Dgroups=kernel -Dtest.excludedGroups= WARREN_GUEST_SUITE="$suite"
    done
    # These guests follow the host's clock, so their join times out unless each has a core.
    [[ $1 ]] || job_kind=alone job "two guests with virtio-net" "$root/testing/systemtest/two-guests" bookworm trixie
}

# A resumed run builds the packages again, because another command may have replaced them.
need_packages() {
    [[ ${packages_built:-} ]] || job_kind=setup job "building the packages" portable_packages
    run_jobs && packages_built=yes
}

portable_packages() { WARREN_ALLOW_OLD_JDK=1 use_portable_jdk && package_command deb rpm tar sbom; }

soak_packages() {
    local check words
    need_packages || return
    for check in fresh-machine packages\ {lintian,sbom,'rpm trixie','tar trixie'} "${debian_suites[@]/#/packages deb }" \
        'repositories dnf trixie' "${debian_suites[@]/#/repositories apt }"; do
        read -ra words <<<"$check"
        job "$check" "$root/testing/systemtest/${words[0]}" "${words[@]:1}"
    done
    plan_tests '' all -Dtest=PackagedQuickStart -Dwarren.deb="$(echo "$root"/target/packages/*.deb)"
}

soak_upgrades() {
    local scenario
    need_packages || return
    for scenario in fresh devices websocket discovery repository confinement; do
        job "package life cycle [$scenario]" "$root/testing/systemtest/package-lifecycle" "$root"/target/packages/*.deb "$scenario"
    done
}

soak_arm64() {
    job "the arm64 package" "$root/testing/systemtest/arm64" build
    run_jobs && job "arm64 and x86-64 in one cluster" "$root/testing/systemtest/arm64" join
}
