// SPDX-License-Identifier: Apache-2.0

/// All system calls of Warren, through the foreign function interface.
@SuppressWarnings("module") // warren.agent and warren.tunnel are compiled later
module warren.linux {
    requires static transitive org.jspecify;
    requires static transitive com.google.errorprone.annotations;
    requires transitive warren.net;

    exports warren.linux;
    exports warren.linux.crypto;
    exports warren.linux.errno;
    exports warren.linux.namespace;
    exports warren.linux.netfilter;
    exports warren.linux.netlink;
    exports warren.linux.route;
    exports warren.linux.sysctl;
    exports warren.linux.tun;
    exports warren.linux.udp;
    exports warren.linux.wireguard;
    exports warren.linux.bpf to
            warren.agent;
    exports warren.linux.conntrack to
            warren.agent;
    exports warren.linux.curve to
            warren.tunnel;
    exports warren.linux.icmp to
            warren.agent;
    exports warren.linux.privilege to
            warren.tunnel;
    exports warren.linux.ruleset to
            warren.agent;
    exports warren.linux.sockdiag to
            warren.agent;
    exports warren.linux.tc to
            warren.agent;
}
