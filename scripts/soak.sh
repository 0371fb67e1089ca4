# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# The checks that take too long for `./dev test --all`. Sourced by ./dev.

root=${root:?}

soaks=(seeds alone large kernels docker upgrades arm64)

# soak_command [SOAK [REGEX]]: the expression selects classes for `seeds` and `alone`, and suites for `kernels`.
soak_command() {
    local soak selected=("${1:-${soaks[@]}}")
    for soak in "${selected[@]}"; do
        [[ " ${soaks[*]} " == *" $soak "* ]] || die "unknown soak $soak; choose from: ${soaks[*]}"
    done
    ready_for_tests
    step build build -DskipTests || return
    for soak in "${selected[@]}"; do step "soak $soak" "soak_$soak" "${2:-}"; done
}

# soak_seeds REGEX: every class that reads the seed, with 50 consecutive seeds.
soak_seeds() {
    local module classes
    for module in $(all_modules); do
        mapfile -t classes < <(test_classes "$module" '"warren[.]seed"|extends TwoPermanentNodes' | grep -E -- "$1")
        ((${#classes[@]} > 0)) || continue
        seq "${WARREN_SEED:?}" $((WARREN_SEED + 49)) | concurrently "$(nproc)" run_with_seed "$module" "${classes[*]}"
    done
}

# run_with_seed MODULE 'CLASS...' SEED
run_with_seed() {
    local classes
    read -ra classes <<<"$2"
    # ExploreTest gives its scenarios consecutive seeds, so a second scenario would repeat the first of the next run.
    WARREN_SEED=$3 step "$1 with seed $3" run_junit "seed $3" "$1" -Dwarren.scenarios=1 \
        --exclude-tag soak "${classes[@]/#/--select-class=}"
}

# soak_alone REGEX: each test in a JVM of its own, for the classes whose tests share a fixture. Most wait for processes.
soak_alone() {
    local module
    for module in $(all_modules); do
        test_classes "$module" '@BeforeAll|PER_CLASS' | grep -E -- "$1" | sed "s/^/$module /"
    done | concurrently $((2 * $(nproc))) run_each_alone
}

# run_each_alone MODULE CLASS: the tests of a class take turns, because several copies of a large fixture overload the
# machine. For example, each copy of ReplicatedServicesTest has three Docker hosts under constant requests.
run_each_alone() {
    local method
    for method in $(test_methods "$1" "$2"); do
        # Every later step of ReplicatedServicesTest repeats its rolling updates. Four cover both kinds of update on both hosts.
        step "$2#$method" run_junit alone "$1" -Dwarren.updates=4 --select-class "$2" --include-methodname ".*#$method"
    done
}

# The simulations and crowds at full size.
soak_large() { run_profile '' large; }

# soak_kernels REGEX: all guest tests on every kernel. A guest uses one core.
soak_kernels() {
    printf '%s\n' "${debian_suites[@]:?}" | grep -E -- "$1" | concurrently "$(nproc)" run_kernel
}

# run_kernel SUITE
run_kernel() { step "$1 guest" kernel_tests "$1"; }

# All Docker tests with the oldest supported Docker.
soak_docker() { run_profile "Docker 20.10" oldest-docker -Dtest.excludedGroups=; }

# Installs, upgrades and removes the package under systemd, in a guest.
soak_upgrades() {
    package_command deb || return
    printf '%s\n' fresh copied packaged devices websocket discovery repository | concurrently "$(nproc)" run_lifecycle
}

# run_lifecycle SCENARIO
run_lifecycle() { check "package life cycle, $1" "$root/systemtest/package-lifecycle" "$root"/target/packages/*.deb "$1"; }

# Builds the arm64 package in an emulated machine, installs it there, and joins an x86-64 node.
soak_arm64() {
    build_if_stale
    check "building the arm64 package" "$root/systemtest/arm64" build &&
        check "arm64 and x86-64 in one cluster" "$root/systemtest/arm64" join
}
