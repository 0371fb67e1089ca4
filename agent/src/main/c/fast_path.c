// SPDX-License-Identifier: Apache-2.0
//
// Forwards packets between containers at tc ingress, before netfilter and routing. It never refuses a packet: whatever
// it does not recognise as allowed takes the normal path, unchanged. See docs/adr/0026-an-ebpf-fast-path.md.
#include "common.h"

#include <linux/errno.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/in.h>
#include <linux/ip.h>
#include <linux/ipv6.h>
#include <linux/tcp.h>
#include <linux/udp.h>
#include <stddef.h>

HELPER(long, map_update_elem, void *map, const void *key, const void *value, __u64 flags);
HELPER(__u64, ktime_get_ns, void);
HELPER(long, skb_pull_data, skb_t *skb, __u32 length);
HELPER(long, skb_store_bytes, skb_t *skb, __u32 offset, const void *from, __u32 length, __u64 flags);
HELPER(long, l4_csum_replace, skb_t *skb, __u32 offset, __u64 from, __u64 to, __u64 size);
HELPER(long, skb_adjust_room, skb_t *skb, __s32 difference, __u32 mode, __u64 flags);
HELPER(long, skb_change_head, skb_t *skb, __u32 length, __u64 flags);
HELPER(long, skb_change_proto, skb_t *skb, __be16 protocol, __u64 flags);
HELPER(__u32, get_hash_recalc, skb_t *skb);
HELPER(__u32, get_prandom_u32, void);
HELPER(int, redirect, __u32 ifindex, __u64 flags);
HELPER(long, clone_redirect, skb_t *skb, __u32 ifindex, __u64 flags);
HELPER(int, redirect_peer, __u32 ifindex, __u64 flags);
HELPER(int, redirect_neigh, __u32 ifindex, const struct bpf_redir_neigh *next_hop, int size, __u64 flags);

enum {
    NORMAL_PATH = TC_ACT_UNSPEC, // unlike TC_ACT_OK, this also runs later filters
    FRAGMENT_BITS = 0x3fff,
    IPV6_MINIMUM_MTU = 1280,
    ECN_BITS = 3,
    FRAGMENTATION_NEEDED = 0x0304, // ICMP type and code
    MSS_OPTION = 0x0204,           // TCP option kind and length
    VXLAN_PORT = 4789,
    VXLAN_FLAGS = 0x08000000,
    FIRST_SOURCE_PORT = 512,
    UNPRIVILEGED_PORT = 1024,
    // Conntrack keeps a UDP flow for 30 s, or for 120 s once it has seen the flow for more than 2 s.
    STREAM_SECONDS = 3,
    BYPASS_SECONDS = 10,
    IDLE_SECONDS = 20,
    // Flags of bpf_skb_adjust_room that older headers lack.
    ENCAP_L2_ETH = 1 << 6,
    DECAP_L4_UDP = 1 << 10,
};

// Unlike `struct ethhdr`, these are read and written two bytes at a time.
struct mac {
    __be16 words[ETH_ALEN / 2];
};

struct ethernet {
    struct mac to;
    struct mac from;
    __be16 type;
};

// Maps. The agent writes these structures in Destination.java, PermitKey.java, BridgePorts.java and FastPath.java.

enum kind { NORMAL, CONTAINER, TUNNEL, VXLAN };

struct prefix {
    __u32 length;
    __be32 address;
};

struct destination {
    __u32 kind;
    __u32 link; // the container's veth on the host, or the tunnel
    __u32 mtu;
    __u32 first; // for a container: the addresses of its network, in host order
    __u32 last;
    __u32 lan; // for a peer that may use VXLAN: the underlay link and addresses; otherwise 0
    __be32 local;
    __be32 remote;
    struct mac to_mac; // of frames to this destination
    struct mac from_mac;
    struct bpf_redir_neigh next_hop; // of VXLAN packets: the peer, or a gateway
    bool has_rule;                   // for a container: whether it has an access rule
    bool bridged;                    // for a peer: whether `lan` is a bridge, or a link on top of one
};

struct bridge {
    __u32 link;
    struct mac mac;
};

// A prefix of the traffic that a container's access rule admits.
struct permit {
    __u32 length;
    __be32 server;
    __be32 client; // 0 for any
    __be16 protocol;
    __be16 port; // of the server
};

// A UDP flow, in the direction that leads away from a container with an access rule.
struct flow {
    __be32 source;
    __be32 destination;
    __be16 source_port;
    __be16 destination_port;
    __u32 ethertype;
};

// When the flow's first and last datagrams took the normal path, in nanoseconds.
struct tracking {
    __s64 first;
    __s64 last;
};

struct settings {
    __be32 vni;     // as in the VXLAN header
    __be32 ipv6[3]; // a container's IPv6 address is this prefix and its IPv4 address
    __u32 modern;   // whether wr_probe succeeded
};

struct byte_counts {
    __u64 received;
    __u64 sent;
};

SECTION("maps")
struct map destinations = {BPF_MAP_TYPE_LPM_TRIE, sizeof(struct prefix), sizeof(struct destination), 1 << 17,
                           BPF_F_NO_PREALLOC};
SECTION("maps")
struct map permits = {BPF_MAP_TYPE_LPM_TRIE, sizeof(struct permit), sizeof(__u8), 1 << 16, BPF_F_NO_PREALLOC};
SECTION("maps")
struct map udp_flows = {BPF_MAP_TYPE_LRU_HASH, sizeof(struct flow), sizeof(struct tracking), 1 << 12, 0};
// The bridge of each port on which VXLAN packets are taken before the bridge sees them.
SECTION("maps") struct map bridge_ports = {BPF_MAP_TYPE_HASH, sizeof(__u32), sizeof(struct bridge), 16, 0};
SECTION("maps") struct map settings = {BPF_MAP_TYPE_ARRAY, sizeof(__u32), sizeof(struct settings), 1, 0};
SECTION("maps") struct map vxlan_bytes = {BPF_MAP_TYPE_PERCPU_ARRAY, sizeof(__u32), sizeof(struct byte_counts), 1, 0};
// Holds the marker link. The kernel empties this map when that link is deleted, which turns the fast path off.
SECTION("maps") struct map marker = {BPF_MAP_TYPE_DEVMAP, sizeof(__u32), sizeof(__u32), 1, 0};

// Returns NULL for an address that takes the normal path.
INLINE const struct destination *lookup(__be32 address) {
    struct prefix key = {32, address};
    const struct destination *found = bpf_map_lookup_elem(&destinations, &key);
    return found && found->kind != NORMAL ? found : NULL;
}

// Parsing. Headers are read and written in place, which is 3% faster than with the helpers that copy them.

// Returns NULL unless these bytes are in the linear part of the buffer.
INLINE void *at(const skb_t *skb, __u32 offset, __u32 size) {
    // NOLINTBEGIN(performance-no-int-to-ptr): the verifier turns these fields into pointers
    __u8 *start = (__u8 *)(long)skb->data + offset;
    return start + size <= (__u8 *)(long)skb->data_end ? start : NULL;
    // NOLINTEND(performance-no-int-to-ptr)
}

// Moves the bytes there if necessary, and so invalidates all earlier pointers. Returns NULL if the packet is too short.
INLINE const void *pull(skb_t *skb, __u32 offset, __u32 size) {
    const void *start = at(skb, offset, size);
    return start || bpf_skb_pull_data(skb, offset + size) ? start : at(skb, offset, size);
}

struct packet {
    __u32 offset; // of the IP header
    __u32 length;
    __u32 header;  // the length of the IP header
    __u32 segment; // the length on the wire, after segmentation offload
    __be32 source; // the last 32 bits for IPv6
    __be32 destination;
    __be16 source_port; // 0 for ICMP
    __be16 destination_port;
    __be16 ethertype;
    __u16 mss; // 0 unless this is a SYN with that option
    __u8 protocol;
    __u8 ttl;
    __u8 ecn;
    const struct destination *from;
    const struct destination *to;
};

// What VXLAN inserts between the outer Ethernet header and the inner IP header, and two bytes of padding.
struct encapsulation {
    struct iphdr ip;
    struct udphdr udp;
    __be32 flags;
    __be32 vni;
    struct ethernet ethernet;
};

enum { OVERHEAD = offsetof(struct encapsulation, ethernet) + ETH_HLEN };

INLINE __u16 fold(__u32 sum) {
    sum = (sum & 0xffff) + (sum >> 16);
    return sum + (sum >> 16);
}

typedef __u16 __attribute__((may_alias)) half_word;

// Zero for a valid header.
INLINE __u16 checksum(const struct iphdr *ip) {
    const half_word *words = (const half_word *)ip;
    __u32 sum = 0;
#pragma unroll
    for (__u32 i = 0; i < sizeof *ip / sizeof *words; i++) {
        sum += words[i];
    }
    return ~fold(sum);
}

// Whether the header is valid, has no options, and describes a whole datagram of exactly this length.
INLINE bool is_plain(const struct iphdr *ip, __u32 length) {
    return ip->version == 4 && ip->ihl == 5 && NET16(ip->tot_len) == length &&
           !(NET16(ip->frag_off) & FRAGMENT_BITS) && checksum(ip) == 0;
}

INLINE bool parse_ipv4(skb_t *skb, struct packet *packet) {
    const struct iphdr *ip = pull(skb, packet->offset, sizeof *ip);
    if (!ip || !is_plain(ip, packet->length)) {
        return false;
    }
    packet->header = sizeof *ip;
    packet->source = ip->saddr;
    packet->destination = ip->daddr;
    packet->protocol = ip->protocol;
    packet->ttl = ip->ttl;
    packet->ecn = ip->tos & ECN_BITS;
    return true;
}

INLINE bool in_overlay(const __be32 *address, const struct settings *cluster) {
    return address[0] == cluster->ipv6[0] && address[1] == cluster->ipv6[1] && address[2] == cluster->ipv6[2];
}

INLINE bool parse_ipv6(skb_t *skb, struct packet *packet) {
    const struct settings *cluster = only_entry(&settings);
    const struct ipv6hdr *ip = pull(skb, packet->offset, sizeof *ip);
    if (!cluster || !ip) {
        return false;
    }
    packet->header = sizeof *ip;
    packet->source = ip->saddr.in6_u.u6_addr32[3];
    packet->destination = ip->daddr.in6_u.u6_addr32[3];
    packet->protocol = ip->nexthdr;
    packet->ttl = ip->hop_limit;
    packet->ecn = (ip->flow_lbl[0] >> 4) & ECN_BITS;
    return ip->version == 6 && NET16(ip->payload_len) + sizeof *ip == packet->length &&
           in_overlay(ip->saddr.in6_u.u6_addr32, cluster) && in_overlay(ip->daddr.in6_u.u6_addr32, cluster);
}

// Common stacks put the MSS first. A SYN with other options there is left to the ruleset to clamp.
INLINE bool parse_tcp(skb_t *skb, struct packet *packet) {
    __u32 offset = packet->offset + packet->header;
    const struct tcphdr *tcp = pull(skb, offset, sizeof *tcp);
    if (!tcp) {
        return false;
    }
    packet->source_port = tcp->source;
    packet->destination_port = tcp->dest;
    __u32 length = tcp->doff * 4;
    if (length < sizeof *tcp || packet->header + length > packet->length) {
        return false;
    }
    if (skb->gso_size) {
        packet->segment = packet->header + length + skb->gso_size;
    }
    if (!tcp->syn || tcp->rst || length == sizeof *tcp) {
        return true;
    }
    const __be16 *option = pull(skb, offset + sizeof *tcp, 2 * sizeof *option);
    if (!option) {
        return false;
    }
    packet->mss = NET16(option[1]);
    return option[0] == NET16(MSS_OPTION);
}

// The ruleset drops forged VXLAN packets, wherever they come from.
INLINE bool parse_udp(skb_t *skb, struct packet *packet) {
    const struct udphdr *udp = pull(skb, packet->offset + packet->header, sizeof *udp);
    if (!udp) {
        return false;
    }
    packet->source_port = udp->source;
    packet->destination_port = udp->dest;
    if (skb->gso_size) {
        packet->segment = packet->header + sizeof *udp + skb->gso_size;
    }
    return udp->dest != NET16(VXLAN_PORT);
}

// The ruleset also drops forged "fragmentation needed" messages.
INLINE bool parse_icmp(skb_t *skb, const struct packet *packet) {
    const __be16 *header = pull(skb, packet->offset + packet->header, 4 * sizeof *header);
    return header && header[0] != NET16(FRAGMENTATION_NEEDED) && !skb->gso_size;
}

// Fragments take the normal path, because conntrack reassembles them and so needs all of them.
INLINE bool parse(skb_t *skb, struct packet *packet) {
    packet->length = skb->len - packet->offset;
    packet->segment = packet->length;
    bool ipv4 = packet->ethertype == NET16(ETH_P_IP);
    if (ipv4 ? !parse_ipv4(skb, packet) : packet->ethertype != NET16(ETH_P_IPV6) || !parse_ipv6(skb, packet)) {
        return false;
    }
    switch (packet->protocol) {
    case IPPROTO_TCP:
        return parse_tcp(skb, packet);
    case IPPROTO_UDP:
        return parse_udp(skb, packet);
    default:
        return packet->protocol == (ipv4 ? IPPROTO_ICMP : IPPROTO_ICMPV6) && parse_icmp(skb, packet);
    }
}

// Access rules. See docs/adr/0034-access-rules-on-the-fast-path.md.

INLINE bool admits(__be32 server, __be32 client, __u8 protocol, __be16 port) {
    struct permit key = {8 * (sizeof key - sizeof key.length), server, client, NET16(protocol), port};
    if (bpf_map_lookup_elem(&permits, &key)) {
        return true;
    }
    key.client = 0;
    return bpf_map_lookup_elem(&permits, &key) != NULL;
}

INLINE __s64 seconds(__s64 count) { return count * 1000000000LL; }

INLINE bool may_bypass(const struct tracking *seen, __s64 now) {
    return seen && seen->last - seen->first >= seconds(STREAM_SECONDS) && now - seen->last < seconds(BYPASS_SECONDS);
}

// Whether conntrack has a lasting entry for a UDP flow. The ruleset needs that entry once the client has lost its
// access, to tell which end started the flow. So the protected container's datagrams take the normal path at first, and
// then now and again. The client's datagrams prove nothing, because a bad checksum makes conntrack ignore them.
INLINE bool is_tracked(const struct packet *packet) {
    __s64 now = (__s64)bpf_ktime_get_ns();
    struct flow forward = {packet->source, packet->destination, packet->source_port, packet->destination_port,
                           packet->ethertype};
    if (packet->from->has_rule) {
        const struct tracking *seen = bpf_map_lookup_elem(&udp_flows, &forward);
        if (!may_bypass(seen, now)) {
            struct tracking next = {seen && now - seen->last < seconds(IDLE_SECONDS) ? seen->first : now, now};
            bpf_map_update_elem(&udp_flows, &forward, &next, BPF_ANY);
            return false;
        }
    }
    struct flow reverse = {packet->destination, packet->source, packet->destination_port, packet->source_port,
                           packet->ethertype};
    return !packet->to->has_rule || may_bypass(bpf_map_lookup_elem(&udp_flows, &reverse), now);
}

// Each end that has a rule must admit the other end at its own port. The answer is then the same for both directions of
// a flow, and a source port never admits a packet to a container that has a rule.
INLINE bool passes_rules(const struct packet *packet) {
    if (!packet->to->has_rule && !packet->from->has_rule) {
        return true;
    }
    if (packet->to->has_rule &&
        !admits(packet->destination, packet->source, packet->protocol, packet->destination_port)) {
        return false;
    }
    if (packet->from->has_rule && !admits(packet->source, packet->destination, packet->protocol, packet->source_port)) {
        return false;
    }
    return packet->protocol != IPPROTO_UDP || is_tracked(packet);
}

// Checks that all three programs share.

INLINE bool is_for_this_link(const skb_t *skb) { return skb->pkt_type == PACKET_HOST && !skb->vlan_present; }

// Parses the packet and finds both ends. The caller checks that it came from its source's link.
INLINE bool route(skb_t *skb, struct packet *packet) {
    if (!only_entry(&marker) || !parse(skb, packet) || packet->ttl <= 1) {
        return false;
    }
    packet->to = lookup(packet->destination);
    if (!packet->to || packet->segment > packet->to->mtu) {
        return false;
    }
    packet->from = lookup(packet->source);
    return packet->from != NULL;
}

INLINE bool is_on_network_of(const struct destination *container, __be32 address) {
    return container->kind == CONTAINER && NET32(address) >= container->first && NET32(address) <= container->last;
}

// Rewriting. These functions return false only if memory runs out.

INLINE bool decrement_ttl(skb_t *skb, const struct packet *packet) {
    if (packet->ethertype == NET16(ETH_P_IPV6)) {
        // Unlike in IPv4, this changes the sum that the NIC may have computed.
        __u8 limit = packet->ttl - 1;
        __u32 offset = packet->offset + offsetof(struct ipv6hdr, hop_limit);
        return !bpf_skb_store_bytes(skb, offset, &limit, sizeof limit, BPF_F_RECOMPUTE_CSUM);
    }
    struct iphdr *ip = at(skb, packet->offset, sizeof *ip);
    if (!ip) {
        return false;
    }
    __u32 sum = ip->check + NET16(0x0100);
    ip->check = sum + (sum >= 0xffff);
    ip->ttl--;
    return true;
}

// As the ruleset does: to the smaller MTU of the two directions.
INLINE bool clamp_mss(skb_t *skb, const struct packet *packet) {
    __u32 mtu = packet->to->mtu < packet->from->mtu ? packet->to->mtu : packet->from->mtu;
    if (packet->ethertype == NET16(ETH_P_IPV6) && mtu < IPV6_MINIMUM_MTU) {
        mtu = IPV6_MINIMUM_MTU;
    }
    __u16 limit = mtu - packet->header - sizeof(struct tcphdr);
    if (packet->mss <= limit) {
        return true;
    }
    __u32 tcp = packet->offset + packet->header;
    __be16 mss = NET16(limit);
    return !bpf_skb_store_bytes(skb, tcp + sizeof(struct tcphdr) + 2, &mss, sizeof mss, 0) &&
           !bpf_l4_csum_replace(skb, tcp + offsetof(struct tcphdr, check), NET16(packet->mss), mss, sizeof mss);
}

INLINE bool rewrite(skb_t *skb, const struct packet *packet) {
    return decrement_ttl(skb, packet) && clamp_mss(skb, packet);
}

INLINE void fill_ethernet(struct ethernet *ethernet, const struct packet *packet) {
    ethernet->to = packet->to->to_mac;
    ethernet->from = packet->to->from_mac;
    ethernet->type = packet->ethertype;
}

// For a packet that has room for an Ethernet header.
INLINE bool prepare_delivery(skb_t *skb, struct packet *packet) {
    struct ethernet *ethernet = at(skb, 0, sizeof *ethernet);
    if (!ethernet) {
        return false;
    }
    fill_ethernet(ethernet, packet);
    packet->offset = ETH_HLEN;
    return rewrite(skb, packet);
}

// Moves the packet straight to the ingress of its container's interface.
INLINE int deliver(skb_t *skb, struct packet *packet) {
    return prepare_delivery(skb, packet) ? bpf_redirect_peer(packet->to->link, 0) : TC_ACT_SHOT;
}

// Hands the packet to the tunnel. Routing would detach it from its socket, and a redirect does not. TCP's small queues
// would then limit a stream to two large packets in kernel WireGuard, which is too little for its workers to batch. No
// helper detaches a packet, but a clone has no socket.
INLINE int encrypt(skb_t *skb, const struct packet *packet) {
    if (!rewrite(skb, packet)) {
        return TC_ACT_SHOT;
    }
    skb->mark = CHECKED;
    if (!skb->gso_size || packet->protocol != IPPROTO_TCP) {
        return bpf_redirect(packet->to->link, 0);
    }
    return bpf_clone_redirect(skb, packet->to->link, 0) ? TC_ACT_SHOT : TC_ACT_STOLEN;
}

// VXLAN (RFC 7348), as the kernel's driver sends it.

// Fails without a change if the packet is already encapsulated.
INLINE bool make_room(skb_t *skb) {
    return !bpf_skb_adjust_room(skb, OVERHEAD, BPF_ADJ_ROOM_MAC,
                                BPF_F_ADJ_ROOM_FIXED_GSO | BPF_F_ADJ_ROOM_ENCAP_L3_IPV4 | BPF_F_ADJ_ROOM_ENCAP_L4_UDP |
                                    ENCAP_L2_ETH | BPF_F_ADJ_ROOM_ENCAP_L2(ETH_HLEN));
}

INLINE int encapsulate(skb_t *skb, struct packet *packet) {
    const struct settings *cluster = only_entry(&settings);
    struct byte_counts *bytes = only_entry(&vxlan_bytes);
    __u32 length = packet->length + OVERHEAD;
    __u32 hash = bpf_get_hash_recalc(skb);
    if (!cluster || !bytes || length > 0xffff || !make_room(skb)) {
        return NORMAL_PATH;
    }
    struct encapsulation *outer = at(skb, ETH_HLEN, OVERHEAD);
    if (!outer) {
        return TC_ACT_SHOT;
    }
    outer->ip = (struct iphdr){
        .version = 4,
        .ihl = 5,
        .tos = packet->ecn == ECN_BITS ? 2 : packet->ecn, // CE becomes ECT(0): RFC 3168 section 9.1.1
        .tot_len = NET16(length),
        .id = bpf_get_prandom_u32(),
        .ttl = IPDEFTTL,
        .protocol = IPPROTO_UDP,
        .saddr = packet->to->local,
        .daddr = packet->to->remote,
    };
    outer->ip.check = checksum(&outer->ip);
    outer->udp = (struct udphdr){
        .source = NET16(FIRST_SOURCE_PORT + hash % (UNPRIVILEGED_PORT - FIRST_SOURCE_PORT)),
        .dest = NET16(VXLAN_PORT),
        .len = NET16(length - sizeof outer->ip),
    };
    outer->flags = NET32(VXLAN_FLAGS);
    outer->vni = cluster->vni;
    fill_ethernet(&outer->ethernet, packet);
    packet->offset += OVERHEAD;
    if (!rewrite(skb, packet)) {
        return TC_ACT_SHOT;
    }
    bytes->sent += packet->length;
    return bpf_redirect_neigh(packet->to->lan, &packet->to->next_hop, sizeof packet->to->next_hop, 0);
}

// Reads no further than the host's own stack would, because all of its traffic passes here.
INLINE bool is_for_vxlan_port(skb_t *skb) {
    if (skb->protocol != NET16(ETH_P_IP) || skb->vlan_present) {
        return false;
    }
    const struct encapsulation *outer = pull(skb, ETH_HLEN, offsetof(struct encapsulation, flags));
    return outer && outer->ip.protocol == IPPROTO_UDP && outer->udp.dest == NET16(VXLAN_PORT);
}

// Whether the headers are those of this cluster's VXLAN device. Only root can send from its ports.
INLINE bool is_our_vxlan(const struct encapsulation *outer, __u32 length) {
    const struct settings *cluster = only_entry(&settings);
    return cluster && outer->vni == cluster->vni && outer->flags == NET32(VXLAN_FLAGS) &&
           is_plain(&outer->ip, length) && NET16(outer->udp.source) < UNPRIVILEGED_PORT &&
           NET16(outer->udp.len) == length - sizeof outer->ip && outer->udp.check == 0;
}

INLINE bool same_mac(const struct mac *one, const struct mac *other) {
    return one->words[0] == other->words[0] && one->words[1] == other->words[1] && one->words[2] == other->words[2];
}

// Whether the frame is addressed to this host on the link `lan`, or on a port of that bridge.
INLINE bool arrived_on(const skb_t *skb, __u32 lan) {
    __u32 link = skb->ifindex;
    if (link == lan) {
        return skb->pkt_type == PACKET_HOST;
    }
    const struct bridge *bridge = bpf_map_lookup_elem(&bridge_ports, &link);
    const struct ethernet *frame = at(skb, 0, sizeof *frame);
    return bridge && frame && bridge->link == lan && same_mac(&frame->to, &bridge->mac);
}

// Whether the packet came from the node that owns its inner source address, on the link that leads there.
INLINE bool is_from(const struct destination *peer, const skb_t *skb, const struct encapsulation *outer) {
    return peer->lan && arrived_on(skb, peer->lan) && outer->ip.saddr == peer->remote &&
           outer->ip.daddr == peer->local && same_mac(&outer->ethernet.to, &peer->from_mac) &&
           same_mac(&outer->ethernet.from, &peer->to_mac);
}

INLINE int decapsulate(skb_t *skb, struct packet *packet) {
    int excess = OVERHEAD;
    if (packet->ethertype == NET16(ETH_P_IPV6)) {
        // Before Linux 6.3, only this helper can change the buffer's protocol. It inserts 20 bytes.
        if (bpf_skb_change_proto(skb, NET16(ETH_P_IPV6), 0)) {
            return NORMAL_PATH;
        }
        excess += sizeof(struct ipv6hdr) - sizeof(struct iphdr);
    }
    // Only the newest kernels can also clear the tunnel's offload type.
    long error = bpf_skb_adjust_room(skb, -excess, BPF_ADJ_ROOM_MAC, BPF_F_ADJ_ROOM_FIXED_GSO | DECAP_L4_UDP);
    if (error == -EINVAL) {
        error = bpf_skb_adjust_room(skb, -excess, BPF_ADJ_ROOM_MAC, BPF_F_ADJ_ROOM_FIXED_GSO);
    }
    if (error) {
        return excess == OVERHEAD ? NORMAL_PATH : TC_ACT_SHOT;
    }
    struct byte_counts *bytes = only_entry(&vxlan_bytes);
    if (bytes) {
        bytes->received += packet->length;
    }
    if (packet->from->bridged) {
        if (packet->from->lan == skb->ifindex) {
            // br_netfilter may have attached a conntrack entry. Most kernels remove it only in the veth driver.
            skb->mark = CHECKED;
            return prepare_delivery(skb, packet) ? bpf_redirect(packet->to->link, 0) : TC_ACT_SHOT;
        }
        bpf_skb_change_type(skb, PACKET_HOST); // a port need not have the bridge's address
    }
    return deliver(skb, packet);
}

// The programs.

SECTION("wr_container") int from_container(skb_t *skb) {
    struct packet packet = {.offset = ETH_HLEN, .ethertype = skb->protocol};
    if (!is_for_this_link(skb) || !route(skb, &packet) || packet.from->link != skb->ifindex ||
        !is_on_network_of(packet.from, packet.destination) || packet.source == packet.destination ||
        !passes_rules(&packet)) {
        return NORMAL_PATH;
    }
    switch (packet.to->kind) {
    case CONTAINER:
        return deliver(skb, &packet);
    case TUNNEL:
        return encrypt(skb, &packet);
    default:
        return encapsulate(skb, &packet);
    }
}

// WireGuard has checked that the sender owns the source address.
SECTION("wr_tunnel") int from_tunnel(skb_t *skb) {
    struct packet packet = {.ethertype = skb->protocol};
    if (!route(skb, &packet) || packet.from->link != skb->ifindex || !is_on_network_of(packet.to, packet.source) ||
        !passes_rules(&packet) || bpf_skb_change_head(skb, ETH_HLEN, 0)) {
        return NORMAL_PATH;
    }
    const struct settings *cluster = only_entry(&settings);
    if (cluster && cluster->modern) {
        return deliver(skb, &packet);
    }
    // Before Linux 5.13, bpf_redirect_peer may miss the added header (fixed in commit 84316ca4e100).
    skb->mark = CHECKED;
    return prepare_delivery(skb, &packet) ? bpf_redirect_neigh(packet.to->link, NULL, 0, 0) : TC_ACT_SHOT;
}

SECTION("wr_lan") int from_lan(skb_t *skb) {
    const struct encapsulation *outer = is_for_vxlan_port(skb) ? pull(skb, ETH_HLEN, OVERHEAD) : NULL;
    if (!outer || !is_our_vxlan(outer, skb->len - ETH_HLEN)) {
        return NORMAL_PATH;
    }
    struct packet packet = {.offset = ETH_HLEN + OVERHEAD, .ethertype = outer->ethernet.type};
    outer = route(skb, &packet) ? at(skb, ETH_HLEN, OVERHEAD) : NULL;
    if (!outer || !is_from(packet.from, skb, outer) || !is_on_network_of(packet.to, packet.source)) {
        return NORMAL_PATH;
    }
    // Most kernels cannot clear the tunnel's offload type, and then fail to split a batch of UDP datagrams.
    if (skb->gso_size && packet.protocol != IPPROTO_TCP) {
        return NORMAL_PATH;
    }
    __u8 ecn = outer->ip.tos & ECN_BITS; // the driver passes a congestion mark on: RFC 6040
    return (ecn == 0 || ecn == packet.ecn) && passes_rules(&packet) ? decapsulate(skb, &packet) : NORMAL_PATH;
}

// Holds a qdisc that is not needed at present, and marks it as Warren's.
SECTION("wr_idle") int idle(void) { return NORMAL_PATH; }

// Never attached. Given any IPv4 packet, returns 1 if the kernel can encapsulate it: Linux 5.13.
SECTION("wr_probe") int probe(skb_t *skb) { return make_room(skb); }
