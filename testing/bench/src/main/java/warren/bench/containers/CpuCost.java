// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import java.util.List;
import java.util.regex.Pattern;

/// What a CPU was doing when `perf` sampled it, by the names of Linux's functions.
enum CpuCost {
    NFTABLES("nftables", "nft_do_chain.*"),
    IPTABLES("iptables-legacy", "ip6?t_do_table"),
    CONNTRACK(
            "Conntrack and NAT",
            "(__)?nf_(conntrack|ct|nat)_.*|nf_confirm|ipv[46]_(confirm|conntrack_.*|defrag)"),
    HOOKS("Calling hooks", "nf_hook_slow.*"),
    FAST_PATH("Fast path", "bpf_prog_.*|cls_bpf_classify|tcf_classify|tc_run"),
    CIPHER("Kernel cipher", ".*(chacha|poly1305).*"),
    /// The callers of these functions do not count: an interrupt runs on top of any code, and the
    /// bridge's hooks and the fast path send packets themselves.
    KERNEL(
            "Other kernel code",
            "(asm_)?(sysvec_.*|common_interrupt)|__do_softirq|handle_softirqs|br_.*|wg_xmit"),
    USER("User space", ""),
    IDLE("Idle", "do_idle");

    private static final List<CpuCost> ALL = List.of(values());

    private final String title;
    private final Pattern functions;

    CpuCost(String title, String functions) {
        this.title = title;
        this.functions = Pattern.compile(functions);
    }

    String title() {
        return title;
    }

    /// The innermost known function decides.
    static CpuCost of(List<String> stack) {
        for (String function : stack) {
            for (CpuCost cost : ALL) {
                if (cost.functions.matcher(function).matches()) {
                    return cost;
                }
            }
        }
        return stack.isEmpty() ? USER : KERNEL;
    }
}
