# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Runs the fuzz targets. Sourced by ./dev.

root=${root:?}

# brief_fuzz REGEX: fuzzes each matching target for a few seconds, too short for the optimizing compiler to pay off.
brief_fuzz() {
    local seconds=${WARREN_FUZZ_SECONDS:-3} targets
    if ((seconds == 0)); then
        record skipped '' fuzzing WARREN_FUZZ_SECONDS=0
        return
    fi
    targets=$(fuzz_targets | grep -- "$1") || return
    JDK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1 fuzz_all "$seconds" <<<"$targets"
}

# fuzz_all SECONDS <TARGETS: each in a JVM of its own, as Jazzer wants it, and as many at once as there are processors.
fuzz_all() { concurrently "$(nproc)" fuzz_one "$1"; }

# Lines of: source file, class#method.
fuzz_targets() {
    local source class
    while read -r source; do
        class=${source#*/src/test/java/}
        class=${class%.java}
        awk -v source="$source" -v class="${class//\//.}" '
            /^ *@FuzzTest/ { armed = 1 }
            armed && match($0, /void +[A-Za-z0-9_]+ *\(/) {
                method = substr($0, RSTART, RLENGTH)
                gsub(/^void +| *\($/, "", method)
                print source, class "#" method
                armed = 0
            }' "$root/$source"
    done < <(cd "$root" && find . -path '*/src/test/java/*' -name '*FuzzTest.java' | sort)
}

fuzz_one() {
    local seconds=$1 source=$2 target=$3 module class_path log
    module=${source#./}
    module=${module%%/src/*}
    log="$root/$module/target/fuzz-${target##*.}.log"
    class_path=$(class_path "$module")
    mkdir -p "$root/$module/target/fuzz/${target##*.}"
    if (cd "$root/$module" && exec "$JAVA_HOME/bin/java" -XX:+UseSerialGC -Xmx1g -XX:+EnableDynamicAgentLoading \
        --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
        -cp "$class_path" com.code_intelligence.jazzer.Jazzer \
        --target_class="${target%%#*}" --target_method="${target##*#}" --reproducer_path=target \
        -seed="${WARREN_SEED:?}" -max_total_time="$seconds" -artifact_prefix=target/ "target/fuzz/${target##*.}") >"$log" 2>&1 </dev/null; then
        say "fuzz ${target##*.}: nothing found in $seconds s ($(grep -oE '#[0-9]+' "$log" | tail -n 1 | tr -d '#') inputs)"
        record passed fuzz "$target"
    else
        record failed fuzz "$target" "see $log"
    fi
}

fuzz() {
    local minutes=${1:-1} targets
    targets=$(fuzz_targets | grep -F -- "${2:-}") || die "no fuzz target's name holds ${2:-}"
    ready
    step build build -DskipTests && fuzz_all $((minutes * 60)) <<<"$targets"
}
