// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.List;
import warren.lab.Lan;

/// Counts the packets in which a node sends an [Application]'s payload unencrypted. The counter is
/// on the node's switch port, ahead of any injected filter.
final class Wiretap {
    /// The offset of 160 bytes lies behind all headers, even with VXLAN. A trusting host whose
    /// VXLAN port is closed, as after a reboot, quotes each packet to its sender in an ICMP error.
    private static final String RULES =
            """
            table bridge wiretap {
              set trusting { type ipv4_addr; }
              counter PORT { }
              chain PORT {
                type filter hook prerouting priority -300
                ip saddr @trusting ip daddr @trusting udp dport 4789 accept
                ip saddr @trusting ip daddr @trusting icmp type 3 icmp code 3 @th,240,16 4789 accept
                iifname PORT @nh,1280,128 0xFILLER counter name PORT
              }
            }
            """
                    .replace("FILLER", Integer.toHexString(Application.FILLER).repeat(16));

    private Wiretap() {}

    static void install(Site site) {
        site.lan()
                .bridge()
                .runWithInput(RULES.replace("PORT", site.switchPort()), "nft", "-f", "-")
                .orFail();
    }

    static void allowVxlan(Lan lan, List<Site> between) {
        StringBuilder script = new StringBuilder("flush set bridge wiretap trusting\n");
        between.forEach(
                site ->
                        script.append(
                                "add element bridge wiretap trusting { %s }\n"
                                        .formatted(site.publicIpv4())));
        lan.bridge().runWithInput(script.toString(), "nft", "-f", "-").orFail();
    }

    /// The number of plaintext packets since the last call.
    static long takeCount(Site site) {
        String counter =
                site.lan().bridge().sh("nft reset counter bridge wiretap " + site.switchPort());
        return Long.parseLong(counter.replaceAll("(?s).*packets (\\d+).*", "$1"));
    }
}
