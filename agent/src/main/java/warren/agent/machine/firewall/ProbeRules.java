// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import warren.agent.machine.firewall.NftScript.Hook;
import warren.agent.machine.kernel.VxlanInterface;
import warren.cluster.probe.Probe;
import warren.tunnel.relay.RelayOptions;

/// Lets path probes share the tunnel's UDP port, so that firewalls and NATs treat both alike.
///
/// An outgoing probe gets that port before conntrack, and an incoming one gets its socket's port
/// after the host's filters. The rules outlive the agent, whose port another program may then take,
/// so they match only datagrams that start like a probe.
final class ProbeRules {
    /// The first four bytes of a UDP payload.
    private static final String FIRST_BYTES = "@th,64,32";

    /// Matches the start of a probe. It is cheap and rarely true, so rules test it first.
    static final String MAGIC = "%s %#x".formatted(FIRST_BYTES, Probe.MAGIC);

    /// The next four bytes, where a probe that is disguised as a WireGuard message has its magic
    /// number. A real message has a random session index there.
    private static final String NEXT_BYTES = "@th,96,32";

    private static final String DISGUISED = "%s %#x".formatted(NEXT_BYTES, Probe.MAGIC);

    /// Keep each field at 32 bits: before 1.1.0, nft wrongly merges narrower adjacent `!=` matches.
    static final String NO_PROBE =
            "%1$s != %3$#x %2$s != %3$#x".formatted(FIRST_BYTES, NEXT_BYTES, Probe.MAGIC);

    private ProbeRules() {}

    static void addOutgoing(NftScript script, NftRuleset.Ports ports) {
        script.add(Hook.EARLY_OUTPUT, MAGIC + " jump wr_probe_out");
        script.add(Hook.EARLY_OUTPUT, DISGUISED + " jump wr_probe_out");
        script.add("wr_probe_out", rewrite("sport", ports.probes(), ports.tunnel()));
        if (ports.relay() != 0) {
            script.add("wr_probe_out", rewrite("sport", ports.relay(), RelayOptions.PORT));
        }
    }

    static void addIncoming(NftScript script, NftRuleset.Ports ports, boolean vxlan) {
        Set<Integer> shared = new TreeSet<>(List.of(NftRuleset.INSIDE_PORT, ports.tunnel()));
        if (vxlan) {
            shared.add(VxlanInterface.PORT);
        }
        script.add(Hook.LATE_INPUT, MAGIC + " jump wr_probe_in");
        script.add(Hook.LATE_INPUT, DISGUISED + " jump wr_probe_in");
        shared.forEach(port -> script.add("wr_probe_in", rewrite("dport", port, ports.probes())));
        if (ports.relay() != 0) {
            script.add("wr_probe_in", rewrite("dport", RelayOptions.PORT, ports.relay()));
        }
    }

    private static String rewrite(String field, int from, int to) {
        return "udp %1$s %2$d udp %1$s set %3$d".formatted(field, from, to);
    }
}
