# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Runs generated scenarios on real nodes; see testing/systemtest/explore.md. Sourced by ./dev.

root=${root:?}

# explore_command [MINUTES] [OPTION...]
explore_command() {
    if [[ " $* " != *" --help "* && " $* " != *" --print "* ]]; then
        need_root
        ready_for_tests
    fi
    build -q -pl :systemtest -am -DskipTests >&2 || exit 1
    WARREN_JAVA_OPTS=$(node_jvm_flags) exec "$JAVA_HOME/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
        --enable-native-access=ALL-UNNAMED -Dwarren.checkout="$root" -Dwarren.dist="$root/cli/target/dist" \
        -cp "$(class_path systemtest)" warren.systemtest.explore.Explore "$@"
}
