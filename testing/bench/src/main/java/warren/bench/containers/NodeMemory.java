// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import warren.bench.tunnel.Origin;
import warren.bench.tunnel.Table;
import warren.lab.LabException;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.ProcessCost;
import warren.lab.WarrenNode;
import warren.lab.Wiring;

/// The memory of a node in each role, after the node has carried a TCP stream in that role.
final class NodeMemory {
    private static final int STREAM_SECONDS = 5;

    /// Longer than the interval at which the JVMs return free native memory.
    private static final int TRIM_SECONDS = 12;

    private enum Program {
        AGENT("Agent", ".* agent"),
        TUNNEL("Tunnel", ".*WireguardMain.* wg0"),
        RELAY("Relay", ".*Main relay .*"),
        WEBSOCKET("WebSocket", ".*Main websocket .*"),
        DEVICE_TUNNEL("Tunnel for devices", ".*WireguardMain.*");

        final String title;
        final String commandLine;

        Program(String title, String commandLine) {
            this.title = title;
            this.commandLine = commandLine;
        }

        static Program of(String commandLine) {
            return Arrays.stream(values())
                    .filter(it -> commandLine.matches(it.commandLine))
                    .findFirst()
                    .orElseThrow(() -> new LabException("unknown process: " + commandLine));
        }
    }

    private NodeMemory() {}

    /// Returns a table with a row for each role.
    static String measure() {
        List<String> titles = new ArrayList<>(List.of("RSS, MiB"));
        Arrays.stream(Program.values()).forEach(it -> titles.add(it.title));
        titles.addAll(List.of("Total", "Private"));
        List<List<String>> rows = new ArrayList<>(List.of(titles));
        try (TwoHosts hosts = WithWarren.attach(WithWarren.userspace(Wiring.VETH))) {
            carryTraffic(hosts);
            rows.add(row("Ordinary node", hosts.a()));
        }
        try (TwoHosts hosts = WithDevice.warren()) {
            carryTraffic(hosts);
            rows.add(row("Gateway for devices", hosts.b()));
        }
        try (TwoHosts hosts = WithWarren.relayed()) {
            carryTraffic(hosts);
            rows.add(row("Relay", Objects.requireNonNull(hosts.between())));
        }
        Lan internet = new Lan();
        WarrenNode node = WithWebSocket.entryPoint(internet);
        try (TwoHosts hosts = WithWebSocket.fast(internet, node)) {
            Machine entryPoint = node.machine();
            carryTraffic(hosts);
            rows.add(row("Node without UDP", hosts.a()));
            rows.add(row("Relay and entry point", entryPoint));

            var laptop =
                    new TwoHosts(
                            "device",
                            internet.machine("laptop", 40),
                            hosts.b(),
                            entryPoint,
                            List.of());
            WithDevice.connectLaptop(laptop, node);
            carryTraffic(laptop);
            rows.add(row("Gateway, relay and entry point", entryPoint));
        }
        return Table.of(rows);
    }

    private static void carryTraffic(TwoHosts hosts) {
        hosts.awaitPath();
        var _ = hosts.stream(STREAM_SECONDS);
        Origin.pause(TRIM_SECONDS);
    }

    /// The total counts shared files, such as the JVM's code, once for each process. Private memory
    /// leaves them out.
    private static List<String> row(String role, Machine machine) {
        Map<Program, Long> resident = new EnumMap<>(Program.class);
        long anonymous = 0;
        for (String line : machine.sh("pgrep -ax java").lines().toList()) {
            String status = machine.sh("cat /proc/" + line.split(" ", 2)[0] + "/status");
            resident.merge(Program.of(line), ProcessCost.parseNumber(status, "VmRSS"), Long::sum);
            anonymous += ProcessCost.parseNumber(status, "RssAnon");
        }
        List<String> row = new ArrayList<>(List.of(role));
        for (Program program : Program.values()) {
            row.add(resident.containsKey(program) ? mebibytes(resident.get(program)) : "");
        }
        row.add(mebibytes(resident.values().stream().mapToLong(Long::longValue).sum()));
        row.add(mebibytes(anonymous));
        return row;
    }

    private static String mebibytes(long kibibytes) {
        return Table.number(kibibytes / 1024.0);
    }
}
