# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Turns the Maven profiles' selections of tests into jobs, which run without Maven. Sourced by ./dev.

root=${root:?}

test_runner=(-ea -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED -Djazzer.hooks=false warren.lab.runner.TestRunner)

# compile_tests [MODULE]: builds, beside the jobs that were already added, and lists the tests in $results/tests.tsv.
compile_tests() {
    job_kind=setup job build build_and_list "$@"
    run_jobs
    [[ $(<"$(directory_of build)/status") == 0 ]]
}

build_and_list() {
    local directory path=$root/testing/lab/target/classes
    build -DskipTests ${1:+-pl ":lab,:$1" -am} || {
        ! grep -q 'spotless:apply' "${job_directory:?}/log" || say "to fix the format, run ./dev format"
        return 1
    }
    if [[ ${1:-} ]]; then set -- "$(module_directory "$1")/target/test-classes"; else set -- "$root"/{,testing/}*/target/test-classes; fi
    for directory; do path+=:$(class_path "$(basename "${directory%/target/*}")"); done
    "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -cp "$path" "${test_runner[@]}" list "$@" >"${results:?}/tests.tsv"
}

# profile_value PROFILE ELEMENT [SETTING...]: prints the last -DELEMENT among the settings, or else the profile's value.
profile_value() {
    {
        sed -n "/<id>$1</,/<.profile>/s,.*<$2>\(.*\)<.*,\1,p" "$root/pom.xml"
        printf '%s\n' "${@:3}" | sed -n "s/^-D$2=//p"
    } | tail -n 1
}

# plan_tests VARIANT PROFILE [SETTING...]: adds the jobs for the tests of a profile. A setting is -DPROPERTY=VALUE, as for
# Maven, or VARIABLE=VALUE for the environment. Tests that this machine cannot run are recorded as omitted.
plan_tests() {
    local variant=$1 profile=$2 tests sizes name test tags directory notes omitted=''
    local -A planned=()
    shift 2
    tests=$(profile_value "$profile" test "$@")
    read -ra sizes < <(profile_value "$profile" test.profileArgs "$@")
    if notes=$(awk -v tests="$tests" -v groups="$(profile_value "$profile" groups "$@")" \
        -v excluded="$(profile_value "$profile" test.excludedGroups "$@")" -f "$root/scripts/select-tests.awk" \
        "$root/scripts/durations.tsv" "$results/tests.tsv" 2>&1 >"$results/selected.tsv"); then
        [[ ! $notes || $variant ]] || say "$notes"
    else
        record failed "the selection of tests" "${notes//$'\n'/ }"
    fi
    while IFS=$'\t' read -r name test; do
        tags=${test#*$'\t'*$'\t'}
        if [[ ${missing_privilege:-} && ,${tags%%$'\t'*}, =~ ,(root|kernel), ]]; then
            record omitted "${test%%$'\t'*}" "$missing_privilege" && omitted=yes
        else
            planned[$name${variant:+ [$variant]}]+=$test$'\n'
        fi
    done <"$results/selected.tsv"
    [[ ! $omitted ]] || may_skip || record failed "tests in namespaces and guests" "$missing_privilege"
    for name in "${!planned[@]}"; do
        directory=$(directory_of "$name")
        mkdir -p "$directory" && printf %s "${planned[$name]}" >"$directory/tests.tsv"
        job_kind=$(cut -f 3 "$directory/tests.tsv" | grep -owm 1 alone) job "$name" run_tests "${name%%[. ]*}" "${sizes[@]}" "$@"
    done
}

# run_tests MODULE [SETTING...]: runs the tests of the current job. WARREN_TEST_NFT names the Debian suite of their nft.
run_tests() {
    local module=$1 setting flags
    read -ra flags < <(pom_property "$module" test.jvmArgs)
    flags+=(-cp "$(class_path "$module"):$root/testing/lab/target/classes" -Dwarren.seed="${WARREN_SEED:?}" -Dwarren.dist="$root/cli/target/dist")
    for setting in "${@:2}"; do
        if [[ $setting == -D* ]]; then flags+=("$setting"); else export "${setting?}"; fi
    done
    if cut -f 3 "${job_directory:?}/tests.tsv" | grep -qw kernel; then
        run_in_guest "${flags[@]}" "${test_runner[@]}" || return
    else
        [[ ! ${WARREN_TEST_NFT:-} ]] || PATH=$(nft_directory "$WARREN_TEST_NFT"):$PATH || return
        [[ $module != systemtest ]] || { WARREN_JAVA_OPTS=$(node_jvm_flags) && export WARREN_JAVA_OPTS; }
        (cd "$(module_directory "$module")" && exec "$JAVA_HOME/bin/java" "${flags[@]}" "${test_runner[@]}" run "$job_directory") || return
    fi
    grep -qx complete "$job_directory/results.tsv" || die "the JVM exited before all tests had run"
}
