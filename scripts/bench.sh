# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Runs the benchmarks. Sourced by ./dev.

root=${root:?}

# bench_nodes wide|limits|nodes|monitoring|idle|discovery|stable|recovery [COUNT|REGEX]: the benchmarks that are system tests.
bench_nodes() {
    local count=${2:-50} test=()
    if [[ $1 == nodes ]]; then
        say "$count nodes: about $((count * 2 / 3 + 2)) minutes on two cores, and $((count / 5 + 1)) GB of memory"
        test=(-Dtest=ManyNodesBenchmark -Dwarren.nodes="$count" -Dwarren.cut=120)
    elif [[ $1 == monitoring ]]; then
        need_browser
        test=(-Dtest=MonitoringBenchmark -Dwarren.members="${2:-1000}")
    elif [[ $1 == wide ]]; then
        test=(-Dtest="WideBenchmark${2:+#$2}")
    elif [[ $1 == recovery ]]; then
        test=(-Dtest=RecoveryBenchmark -Dwarren.promises="${2:-.}")
    else
        test=(-Dtest="${1^}Benchmark")
    fi
    maven verify -pl :systemtest -am -Pbenchmark -Dspotless.check.skip=true -Dtest.nodeArgs= "${test[@]}"
}

# Runs a command in the guest with the scheduler's wakeup preemption off. Both hosts share the guest's only core, so a
# worker of the receiver would interrupt the sender. A cheaper packet path then gets shorter batches, and looks slower.
# shellcheck disable=SC2016 # the guest expands these
without_preemption=(sh -ec 'mount -t debugfs debugfs /sys/kernel/debug
    features=/sys/kernel/debug/sched/features
    [ -e "$features" ] || features=/sys/kernel/debug/sched_features # before Linux 5.13
    echo NO_WAKEUP_PREEMPTION >"$features"
    exec "$@"' -)

bench() {
    local what guest=()
    if [[ ${1:-} == --guest ]]; then
        guest=(env "WARREN_GUEST_CLOCK=${WARREN_GUEST_CLOCK:-host}" "$root/testing/systemtest/guest")
        shift
    fi
    what=${1:-primitives}
    case $what in
        primitives | tunnel | containers | dns | cluster | reconcile | fleet) ;;
        wide | limits | nodes | monitoring | idle | discovery | stable | recovery)
            need_root
            ready_for_tests
            bench_nodes "$what" "${2:-}"
            return
            ;;
        *) die "no such benchmark: $what (primitives, tunnel, containers, dns, cluster, reconcile, fleet, wide, limits, nodes, monitoring, idle, discovery, stable or recovery)" ;;
    esac
    ready
    if [[ $what == tunnel || $what == containers ]]; then
        need_commands ethtool ip iperf3 mount nft nsenter ping ps unshare wg
        want_ipsec_mb
    fi
    [[ " $* " != *" --docker "* ]] || need_commands iptables tar
    [[ " $* " != *" --profile "* ]] || perf version >/dev/null 2>&1 ||
        die "--profile needs perf: install linux-perf, or linux-tools-$(uname -r) on Ubuntu before 25.10"
    [[ $what != dns ]] || need_commands ip iptables mount nft nsenter tar unshare
    [[ $what != reconcile ]] || need_commands ip unshare wg
    if [[ $what == fleet ]]; then
        need_root
        need_commands ip mount nft nsenter ps unshare
    fi
    maven package -DskipTests || exit 1
    shift
    if ((${#guest[@]} != 0)); then
        guest+=("$(mktemp -d "$root/target/guest.XXXX")")
        if [[ $what != containers ]]; then
            # These flags turn off C2, without which the userspace tunnel carries a fraction of its traffic.
            guest+=(env "WARREN_JAVA_OPTS=$(node_jvm_flags)")
        elif [[ ${WARREN_GUEST_PREEMPTION:-off} != on ]]; then
            guest+=("${without_preemption[@]}")
        fi
    fi
    exec "${guest[@]}" "$root/testing/bench/$what" "$@"
}
