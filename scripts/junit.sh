# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Lists and runs compiled tests without Maven. Sourced by ./dev.

root=${root:?}

junit_console=(-XX:+UseSerialGC --enable-native-access=ALL-UNNAMED -Djazzer.hooks=false
    org.junit.platform.console.ConsoleLauncher execute --disable-banner --disable-ansi-colors)

# dry_run CLASS_PATH REPORTS JUNIT_OPTION...: reports the selected tests without running them.
dry_run() {
    "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -cp "$1" "${junit_console[@]}" "${@:3}" \
        --config junit.platform.execution.dryRun.enabled=true --details none --reports-dir "$2"
}

# list_tests OUTCOME REASON TAG_EXPRESSION MODULE...: records each matching test, found by a dry run, with this outcome.
list_tests() {
    local outcome=$1 reason=$2 tags=$3 module path='' scan=() reports
    shift 3
    for module; do
        [[ -d $root/$module/target/test-classes ]] || continue
        path+=$(class_path "$module"):
        scan+=("--scan-class-path=$root/$module/target/test-classes")
    done
    reports=$(mktemp -d "${results:?}/list.XXXX")
    dry_run "${path%:}" "$reports" "${scan[@]}" --include-tag "$tags" || return
    [[ -s $reports/TEST-junit-jupiter.xml ]] || return
    awk -v listed_as="$outcome" -v listed_reason="$reason" -f "$root/scripts/read-report.awk" \
        "$reports/TEST-junit-jupiter.xml" | append_results
}

# test_classes MODULE REGEX: prints the full names of the module's test classes whose source matches.
test_classes() {
    [[ -d $root/$1/src/test/java ]] || return 0
    (cd "$root/$1/src/test/java" && grep -rlE --include='*Test.java' -- "$2" warren | sed 's/[.]java$//; s,/,.,g' | sort)
}

# test_methods MODULE CLASS: prints the names of its tests that run outside a guest.
test_methods() {
    local reports
    reports=$(mktemp -d "$results/list.XXXX")
    dry_run "$(class_path "$1")" "$reports" --select-class "$2" --exclude-tag 'kernel | soak' >&2 ||
        record failed '' "$2" "could not list its tests"
    awk -f "$root/scripts/read-report.awk" "$reports/TEST-junit-jupiter.xml" | cut -f 3 | sed 's/[([].*//; s/.*#//' | sort -u
}

# run_junit VARIANT MODULE [-DNAME=VALUE...] JUNIT_OPTION...
run_junit() {
    local variant=$1 module=$2 reports flags
    shift 2
    reports=$(mktemp -d "$results/run.XXXX")
    read -ra flags < <(pom_property "$module" test.jvmArgs)
    while [[ $1 == -D* ]]; do
        flags+=("$1")
        shift
    done
    if [[ $module == systemtest ]]; then
        local -x WARREN_JAVA_OPTS
        WARREN_JAVA_OPTS=$(node_jvm_flags)
    fi
    (cd "$root/$module" && exec "$JAVA_HOME/bin/java" -ea "${flags[@]}" -cp "$(class_path "$module")" \
        -Dwarren.seed="${WARREN_SEED:?}" -Dwarren.dist="$root/cli/target/dist" "${junit_console[@]}" \
        --fail-if-no-tests --details testfeed --exclude-tag kernel "$@" --reports-dir "$reports")
    record_console_run $? "$variant" "$reports"
}

# record_console_run STATUS VARIANT DIRECTORY: fails if there is no report, or if no test in it explains a failed run.
record_console_run() {
    local report=$3/TEST-junit-jupiter.xml
    [[ -s $report ]] || return
    record_reports "$2" "$report"
    (($1 == 0)) || awk -f "$root/scripts/read-report.awk" "$report" | grep -q ^failed
}
