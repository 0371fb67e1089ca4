// SPDX-License-Identifier: Apache-2.0
//
// Stops traffic on Warren's links while the nftables ruleset is missing. FailClosedRules.java has the other half of each
// program. See docs/adr/0041-traffic-needs-the-ruleset.md.
#include "common.h"

#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/in.h>
#include <linux/ipv6.h>

HELPER(long, skb_load_bytes_relative, const skb_t *skb, __u32 offset, void *to, __u32 length, __u32 start);

// Holds the marker link. The kernel empties this map when that link is deleted, which turns these programs off.
SECTION("maps") struct map marker = {BPF_MAP_TYPE_DEVMAP, sizeof(__u32), sizeof(__u32), 1, 0};

// Not 0 if the host forwards packets past netfilter's hooks, so that the ruleset cannot mark them.
SECTION("maps") struct map egress_open = {BPF_MAP_TYPE_ARRAY, sizeof(__u32), sizeof(__u32), 1, 0};

enum { NEIGHBOUR_SOLICITATION = 135, NEIGHBOUR_ADVERTISEMENT = 136 };

// Testing for IP would not do, because the kernel removes a second VLAN tag only after the ingress filters.
INLINE bool applies_to(const skb_t *skb) { return skb->protocol != NET16(ETH_P_ARP) && only_entry(&marker); }

// Disguises a packet as a link-layer broadcast, which the kernel neither forwards nor passes to TCP. The ruleset
// changes the type back.
SECTION("wr_ingress") int ingress(skb_t *skb) {
    if (skb->pkt_type == PACKET_HOST && applies_to(skb)) {
        bpf_skb_change_type(skb, PACKET_BROADCAST);
    }
    return TC_ACT_UNSPEC;
}

// The fast path keeps running without the ruleset, and its containers need the host's neighbour discovery.
INLINE bool is_own_neighbour_discovery(const skb_t *skb) {
    struct {
        struct ipv6hdr ip;
        __u8 type;
    } start;
    return skb->ingress_ifindex == 0 && skb->protocol == NET16(ETH_P_IPV6) &&
           !bpf_skb_load_bytes_relative(skb, 0, &start, sizeof start, BPF_HDR_START_NET) &&
           start.ip.nexthdr == IPPROTO_ICMPV6 &&
           (start.type == NEIGHBOUR_SOLICITATION || start.type == NEIGHBOUR_ADVERTISEMENT);
}

// Drops packets that the ruleset has not marked. The mark is removed, because VXLAN would route by it.
SECTION("wr_egress") int egress(skb_t *skb) {
    if ((skb->mark & CHECKED_MASK) == CHECKED) {
        skb->mark &= ~CHECKED_MASK;
        return TC_ACT_UNSPEC;
    }
    const __u32 *open = only_entry(&egress_open);
    if (!applies_to(skb) || (open && *open) || is_own_neighbour_discovery(skb)) {
        return TC_ACT_UNSPEC;
    }
    // TC_ACT_SHOT would tell the host's TCP, which then uses up all its retries within 8 s.
    return TC_ACT_STOLEN;
}
