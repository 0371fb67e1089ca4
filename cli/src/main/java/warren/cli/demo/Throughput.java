// SPDX-License-Identifier: Apache-2.0
package warren.cli.demo;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The throughput of one TCP stream of iperf3 between two namespaces.
final class Throughput {
    /// Not counted: in the first seconds the JVM still compiles the packet loops.
    private static final int WARM_UP_SECONDS = 2;

    private static final int SECONDS = 4;

    private Throughput() {}

    /// @return whole Mbit/s, measured at the receiver
    static long measure(Netns from, Netns to, String address, Cleanup cleanup)
            throws IOException, InterruptedException {
        Process server =
                new ProcessBuilder(to.inside("iperf3", "-s", "-1", "-B", address, "--forceflush"))
                        .redirectErrorStream(true)
                        .start();
        cleanup.later(() -> server.destroyForcibly().waitFor());
        awaitListening(server);
        Tool.Output output =
                Tool.output(
                        from.inside(
                                "iperf3",
                                "-c",
                                address,
                                "-O",
                                String.valueOf(WARM_UP_SECONDS),
                                "-t",
                                String.valueOf(SECONDS),
                                "-J"),
                        "",
                        Duration.ofSeconds(WARM_UP_SECONDS + SECONDS + 20));
        server.destroy();
        return parse(output.out());
    }

    private static void awaitListening(Process server) throws IOException {
        BufferedReader words = server.inputReader(StandardCharsets.UTF_8);
        String line;
        while ((line = words.readLine()) != null) {
            if (line.contains("Server listening")) {
                return;
            }
        }
        throw new DemoException("iperf3 -s exited before listening");
    }

    static long parse(String json) throws DemoException {
        try {
            JsonNode tree = JsonMapper.shared().readTree(json);
            JsonNode error = tree.path("error");
            if (error.isString()) {
                throw new DemoException("iperf3: " + error.stringValue());
            }
            JsonNode bits = tree.path("end").path("sum_received").path("bits_per_second");
            if (!bits.isNumber()) {
                throw new DemoException("iperf3 reported no throughput");
            }
            return Math.round(bits.doubleValue() / 1e6);
        } catch (JacksonException _) {
            throw new DemoException("iperf3 did not print JSON");
        }
    }
}
