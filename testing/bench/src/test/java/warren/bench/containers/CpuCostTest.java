// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CpuCostTest {
    @ParameterizedTest
    @CsvSource({
        "NFTABLES, nft_hash_lookup nft_do_chain nft_do_chain_inet nf_hook_slow ip_forward",
        "NFTABLES, nft_do_chain nf_nat_inet_fn nf_hook_slow",
        "CONNTRACK, __siphash_unaligned nf_conntrack_in nf_hook_slow ip_rcv",
        "HOOKS, nf_hook_slow ip_rcv",
        "FAST_PATH, trie_lookup_elem bpf_prog_56b199bbdb29a0b9_wr_lan cls_bpf_classify handle_softirqs",
        "CIPHER, chacha_8block_xor_avx2 wg_packet_encrypt_worker",
        "KERNEL, skb_segment wg_xmit bpf_clone_redirect cls_bpf_classify",
        "KERNEL, veth_xmit br_nf_forward_finish nf_hook_slow",
        "KERNEL, ip_rcv handle_softirqs nf_conntrack_in",
        "KERNEL, ip_rcv __do_softirq default_idle do_idle",
        "KERNEL, rep_movs_alternative tcp_sendmsg",
        "IDLE, default_idle do_idle",
        "USER, ''"
    })
    void theInnermostKnownFunctionDecides(CpuCost cost, String stack) {
        assertEquals(cost, CpuCost.of(stack.isEmpty() ? List.of() : List.of(stack.split(" ", -1))));
    }
}
