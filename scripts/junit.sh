# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Lists and runs compiled tests without Maven. Sourced by ./dev.

root=${root:?}

junit_console=(-XX:+UseSerialGC --enable-native-access=ALL-UNNAMED -Djazzer.hooks=false
    org.junit.platform.console.ConsoleLauncher execute --disable-banner --disable-ansi-colors)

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
    "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -cp "${path%:}" "${junit_console[@]}" "${scan[@]}" --include-tag "$tags" \
        --config junit.platform.execution.dryRun.enabled=true --details none --reports-dir "$reports" || return
    [[ -s $reports/TEST-junit-jupiter.xml ]] || return
    awk -v listed_as="$outcome" -v listed_reason="$reason" -f "$root/scripts/read-report.awk" \
        "$reports/TEST-junit-jupiter.xml" | append_results
}

# run_classes VARIANT MODULE CLASS...: runs classes of the module's top-level package.
run_classes() {
    local variant=$1 module=$2 reports
    shift 2
    reports=$(mktemp -d "$results/run.XXXX")
    say "running $* with $variant"
    (cd "$root/$module" && exec "$JAVA_HOME/bin/java" -cp "$(class_path "$module")" -Dwarren.seed="${WARREN_SEED:?}" \
        -Dwarren.docker="${docker_version:-newest}" -Dwarren.dist="$root/cli/target/dist" "${junit_console[@]}" --fail-if-no-tests --details testfeed \
        "${@/#/--select-class=warren.$module.}" --reports-dir "$reports")
    record_console_run $? "$variant" "$reports"
}

# record_console_run STATUS VARIANT DIRECTORY: fails if there is no report, or if no test in it explains a failed run.
record_console_run() {
    local report=$3/TEST-junit-jupiter.xml
    [[ -s $report ]] || return
    record_reports "$2" "$report"
    (($1 == 0)) || awk -f "$root/scripts/read-report.awk" "$report" | grep -q ^failed
}
