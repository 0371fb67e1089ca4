# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Runs the fuzz targets. Sourced by ./dev.

root=${root:?}

# plan_fuzzing SECONDS REGEX: adds a job for each matching CLASS#METHOD. @FuzzTest gives a method the tag `jazzer`.
plan_fuzzing() {
    local target targets
    targets=$(awk -F '\t' '$3 ~ /jazzer/ { print $1 "#" $2 }' "${results:?}/tests.tsv" | grep -E -- "$2") ||
        record failed fuzzing "no target matches $2"
    for target in $targets; do job "fuzzing [${target#warren.}]" fuzz_one "$1" "$target"; done
}

fuzz_one() {
    local seconds=$1 target=$2 module=${2#warren.} corpus=target/fuzz/${2##*.}
    module=${module%%.*}
    cd "$(module_directory "$module")" && mkdir -p "$corpus" && "$JAVA_HOME/bin/java" -XX:+UseSerialGC -Xmx1g -XX:+EnableDynamicAgentLoading \
        --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
        -cp "$(class_path "$module")" com.code_intelligence.jazzer.Jazzer \
        --target_class="${target%%#*}" --target_method="${target##*#}" --reproducer_path=target \
        -seed="${WARREN_SEED:?}" -max_total_time="$seconds" -artifact_prefix=target/ "$corpus"
}

# fuzz_command [MINUTES [REGEX]]
fuzz_command() {
    [[ ${1:-1} =~ ^[1-9][0-9]*$ ]] || die "usage: ./dev fuzz [MINUTES [TARGET]]"
    ready && compile_tests && plan_fuzzing $((${1:-1} * 60)) "${2:-}"
}
