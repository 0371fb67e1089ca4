# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Decides what `./dev test` runs, and in which order. Sourced by ./dev.

root=${root:?}

# test_command [--quick|--all] [MODULE] [MAVEN_ARG...]
test_command() {
    local quick='' all='' profile=ci excluded_tags
    if [[ ${1:-} == --quick ]]; then
        quick=yes
        shift
    elif [[ ${1:-} == --all ]]; then
        all=yes profile=all
        shift
    fi
    [[ ! " $* " =~ \ --(quick|all)\  ]] || die "usage: ./dev test [--quick|--all] [MODULE] [ARG...]"
    IFS=, read -ra excluded_tags < <(tags_excluded_by "$profile")
    if [[ $quick ]] || ! is_root; then
        excluded_tags+=(root)
        [[ " $*" == *" -Dtest.excludedGroups="* ]] || set -- "$@" -Dtest.excludedGroups="$(IFS=, && echo "${excluded_tags[*]}")"
    fi
    set -- "$@" -P"$profile"
    if [[ $quick ]]; then ready; else ready_for_tests; fi
    rm -rf "$root"/*/target/surefire-reports
    if [[ ${1:--} != -* ]]; then
        test_module "$@"
    elif selects_tests "$@"; then
        step Maven maven_tests "$@"
    elif [[ $quick ]]; then
        test_quick_tier "$@"
    else
        test_project "$@"
    fi
    record_reports '' "$root"/*/target/surefire-reports/TEST-*.xml
}

selects_tests() { [[ " $*" =~ \ (-Dtest=|-Dgroups=|-pl|--projects) ]]; }

# Maven continues after a failed test, so that all modules report. A crashed fork still makes it fail.
maven_tests() { maven verify -Dmaven.test.failure.ignore=true -Dwarren.seed="${WARREN_SEED:?}" "$@"; }

tags_excluded_by() { sed -n "/<id>$1</,/<.profile>/s,.*<test.excludedGroups>\(.*\)<.*,\1,p" "$root/pom.xml"; }

# run_profile VARIANT PROFILE [MAVEN_ARG...]: records the results of a profile's tests under the name of a variant.
run_profile() {
    local reports status
    reports=$(mktemp -d "${results:?}/reports.XXXX")
    maven_tests -P"$2" -Dtest.reports="$reports" -Dspotless.check.skip=true "${@:3}"
    status=$?
    record_reports "$1" "$reports"/TEST-*.xml
    ((status == 0)) && compgen -G "$reports/TEST-*.xml" >/dev/null
}

all_modules() { sed -n 's,.*<module>\(.*\)</module>,\1,p' "$root/pom.xml"; }

# plan_tests MODULE...: records which tests must report a result, and which are excluded by a tag. A quick run does
# not list the hundreds of tests of the other tiers.
plan_tests() {
    local tag
    if [[ $quick ]]; then
        list_tests expected '' "!(kernel$(printf ' | %s' "${excluded_tags[@]}"))" "$@"
        return
    fi
    list_tests expected '' 'any() | none()' "$@" || return
    for tag in "${excluded_tags[@]}"; do list_tests excluded "tag $tag" "$tag" "$@" || return; done
}

test_module() {
    local module=$1 other modules=()
    shift
    [[ -e $root/$module/pom.xml ]] || die "no module $module here"
    step Maven maven_tests -pl "$module" -am "$@" || return
    ! selects_tests "$@" || return 0
    for other in $(all_modules); do
        [[ $(class_path "${module%/}") != *"$root/$other/target/"* ]] || modules+=("$other")
    done
    excluded_tags+=(kernel)
    step "listing the tests" plan_tests "${modules[@]}"
}

# The same tests as a plain `mvn verify`.
test_quick_tier() {
    local modules
    step Maven maven_tests "$@" || return
    mapfile -t modules < <(all_modules)
    step "listing the tests" plan_tests "${modules[@]}"
    say "this was the quick tier; sudo ./dev test adds the linters, the fuzzer and the tests that need root or a guest"
}

test_project() {
    local modules maven_arguments
    if (need_commands shellcheck); then check shellcheck lint_scripts; else record_unavailable shellcheck "not installed"; fi
    if (need_commands clang-tidy); then check clang-tidy lint_c; else record_unavailable clang-tidy "not installed"; fi
    if can_lint_workflows; then check actionlint lint_workflows; fi
    if (need_node_modules); then check "ESLint and tsc" lint_javascript; else record_unavailable "ESLint and tsc" "not installed"; fi
    step build build -DskipTests "$@" || return
    maven_arguments=(-Dspotless.check.skip=true "$@") # the build has checked the format
    mapfile -t modules < <(all_modules)
    step "listing the tests" plan_tests "${modules[@]}"
    printf '%s_lane\n' system module guest package other_kernels fresh_machine fuzz | concurrently 4
    # These emulated guests follow the host's clock, so their join times out unless each has a core.
    only_with_all check "two guests with virtio-net" "$root/systemtest/two-guests" bookworm trixie
}

# System tests mostly wait for timers and processes, so the lanes that can fill every core run at a lower priority.
# The guests and packages do not: each is a long chain on one core, which would otherwise be left to run alone.
system_lane() {
    local suite forks=()
    # With --all, the other lanes keep a small machine busy. The usual six classes at once would leave each thread a
    # tenth of a core, which is too little for a new agent's first TLS handshake.
    if [[ $all ]] && (($(nproc) < 4)); then forks=(-Dtest.forks=3); fi
    step "Maven (systemtest)" maven_tests -pl systemtest -am -Dtest='warren/systemtest/**/*Test' \
        "${forks[@]}" "${maven_arguments[@]}"
    for suite in "${debian_suites[@]:?}"; do only_with_all step "nft of $suite" nft_tests "$suite"; done
    only_with_all step "without the fast path" run_profile "fast-path = off" no-fast-path
    only_with_all step "Docker 20.10" run_profile "Docker 20.10" oldest-docker
}

module_lane() {
    local setting
    # Beside the long system tests, a low priority would delay the tunnel's tests beyond WireGuard's timeouts.
    [[ $all ]] || lower_priority
    step "Maven (modules)" maven_tests -pl '!systemtest' "${maven_arguments[@]}"
    for setting in WARREN_AEAD=jce WARREN_AEAD=libcrypto WARREN_AEAD=ipsec-mb WARREN_OFFLOADS=none; do
        only_with_all step "tunnel with $setting" tunnel_tests "$setting"
    done
}

fresh_machine_lane() { only_with_all check systemtest/fresh-machine "$root/systemtest/fresh-machine"; }

guest_lane() {
    # With the long tests, this guest needs a core for most of an hour, and so decides when the run ends.
    if [[ $all ]] && ((EUID == 0)); then renice -n -5 "$BASHPID" >/dev/null; fi
    step "${default_suite:?} guest" kernel_tests "$default_suite" "${excluded_tags[@]/#/--exclude-tag=}"
}

other_kernels_lane() {
    local suite
    for suite in "${debian_suites[@]}"; do
        [[ $suite == "$default_suite" ]] || only_with_all step "$suite guest" kernel_tests "$suite" --exclude-tag long
    done
}

fuzz_lane() {
    local target='DatagramFuzzTest#deviceTakesAnyDatagram$'
    [[ ! $all ]] || target=''
    lower_priority
    step fuzzing brief_fuzz "$target"
}

lower_priority() { renice -n 5 "$BASHPID" >/dev/null; }

portable_packages() { WARREN_ALLOW_OLD_JDK=1 use_portable_jdk && package_command deb rpm tar sbom; }

package_lane() {
    local suite packages=$root/systemtest/packages
    only_with_all step "building the packages" portable_packages || return
    only_with_all check "lintian and package size" "$packages" lintian
    for suite in "${debian_suites[@]}"; do only_with_all check ".deb on $suite" "$packages" deb "$suite"; done
    only_with_all check "quick start from the .deb" "$packages" quick-start
    only_with_all check .rpm "$packages" rpm trixie
    only_with_all check tarball "$packages" tar trixie
    only_with_all check SBOM "$packages" sbom
    for suite in "${debian_suites[@]}"; do
        only_with_all check "apt repository on $suite" "$root/systemtest/repositories" apt "$suite"
    done
    only_with_all check "dnf repository" "$root/systemtest/repositories" dnf trixie
}

# only_with_all step|check NAME COMMAND...
only_with_all() {
    if [[ $all ]] && ((EUID == 0)); then "$@"; else record skipped '' "$2" "needs --all and root"; fi
}

tunnel_tests() { export "${1?}" && run_profile "$1" tunnel -pl tunnel -am; }

# integration_command [MAVEN_ARG...]
integration_command() { ready_for_tests && step Maven run_profile '' integration "$@"; }
