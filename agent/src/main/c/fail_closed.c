// SPDX-License-Identifier: Apache-2.0
//
// Stops traffic on Warren's links while the nftables ruleset is missing. FailClosedRules.java has the other half of each
// program. See docs/adr/0041-traffic-needs-the-ruleset.md.
#include "common.h"

#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/in.h>
#include <linux/ipv6.h>
#include <stddef.h>

HELPER(long, skb_load_bytes_relative, const skb_t *skb, __u32 offset, void *to, __u32 length, __u32 start);

// Holds the marker link. The kernel empties this map when that link is deleted, which turns these programs off.
SECTION("maps") struct map marker = {BPF_MAP_TYPE_DEVMAP, sizeof(__u32), sizeof(__u32), 1, 0};

INLINE bool applies_to(const skb_t *skb) {
    return (skb->protocol == NET16(ETH_P_IP) || skb->protocol == NET16(ETH_P_IPV6)) && only_entry(&marker);
}

// Disguises a packet as a link-layer broadcast, which the kernel neither forwards nor passes to TCP. The ruleset
// changes the type back.
SECTION("wr_ingress") int ingress(skb_t *skb) {
    if (skb->pkt_type == PACKET_HOST && applies_to(skb)) {
        bpf_skb_change_type(skb, PACKET_BROADCAST);
    }
    return TC_ACT_UNSPEC;
}

// The fast path keeps running without the ruleset, and its containers need the host's neighbour discovery.
INLINE bool is_own_icmpv6(const skb_t *skb) {
    __u8 protocol = 0;
    return skb->ingress_ifindex == 0 && skb->protocol == NET16(ETH_P_IPV6) &&
           !bpf_skb_load_bytes_relative(skb, offsetof(struct ipv6hdr, nexthdr), &protocol, 1, BPF_HDR_START_NET) &&
           protocol == IPPROTO_ICMPV6;
}

// Drops packets that the ruleset has not marked. The mark is removed, because VXLAN would route by it.
SECTION("wr_egress") int egress(skb_t *skb) {
    if ((skb->mark & CHECKED) == CHECKED) {
        skb->mark &= ~CHECKED;
        return TC_ACT_UNSPEC;
    }
    return applies_to(skb) && !is_own_icmpv6(skb) ? TC_ACT_SHOT : TC_ACT_UNSPEC;
}
