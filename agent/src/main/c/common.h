// SPDX-License-Identifier: Apache-2.0
//
// Definitions for all of Warren's eBPF programs. The loader links only maps, so the programs have no global variables
// or function calls. They use no helper that is GPL-only.
#pragma once

#include <linux/bpf.h>
#include <linux/pkt_cls.h>
#include <stdbool.h>

#define SECTION(name) __attribute__((section(name), used))
#define INLINE static inline __attribute__((always_inline))
#define NET16(value) __builtin_bswap16(value) // between host and network order; the target is little-endian
#define NET32(value) __builtin_bswap32(value)
#define HELPER(type, name, ...) static type (*const bpf_##name)(__VA_ARGS__) = (void *)BPF_FUNC_##name

// The first byte of a packet's mark after the ruleset or the fast path has checked the packet. See FailClosedRules.java.
#define CHECKED 0xa4000000U
#define CHECKED_MASK 0xff000000U

typedef struct __sk_buff skb_t;

HELPER(void *, map_lookup_elem, void *map, const void *key);
HELPER(long, skb_change_type, skb_t *skb, __u32 type);

struct map {
    __u32 type;
    __u32 key_size;
    __u32 value_size;
    __u32 max_entries;
    __u32 flags;
};

INLINE void *only_entry(struct map *map) {
    __u32 key = 0;
    return bpf_map_lookup_elem(map, &key);
}
