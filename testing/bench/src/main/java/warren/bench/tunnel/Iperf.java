// SPDX-License-Identifier: Apache-2.0
package warren.bench.tunnel;

import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import warren.lab.LabException;

/// The result of one `iperf3 -J` run.
///
/// @param seconds measured by the receiver
/// @param bytes payload that arrived
/// @param packets number that arrived, for UDP; 0 for TCP
/// @param intervals bits per second in each reporting interval, measured by the client
public record Iperf(double seconds, long bytes, long packets, List<Double> intervals) {
    private static final JsonMapper MAPPER = JsonMapper.shared();

    public Iperf {
        intervals = List.copyOf(intervals);
    }

    public double gigabits() {
        return bytes * 8 / seconds / 1e9;
    }

    public double gigabytes() {
        return bytes / 1e9;
    }

    double kilopacketsPerSecond() {
        return packets / seconds / 1e3;
    }

    public static Iperf parse(String json) {
        try {
            JsonNode all = MAPPER.readTree(json);
            if (all.has("error")) {
                throw new LabException("iperf3: " + all.get("error").asString());
            }
            JsonNode sum = all.path("end").path("sum_received");
            double seconds = sum.path("seconds").asDouble(0);
            if (seconds <= 0) {
                throw new LabException("iperf3 reports nothing received");
            }
            List<Double> intervals = new ArrayList<>();
            for (JsonNode interval : all.path("intervals")) {
                intervals.add(interval.path("sum").path("bits_per_second").asDouble(0));
            }
            return new Iperf(seconds, sum.path("bytes").asLong(0), arrived(sum), intervals);
        } catch (JacksonException e) {
            throw new LabException("iperf3 printed no JSON: " + e.getOriginalMessage(), e);
        }
    }

    /// The number of packets that arrived. The receiver's `packets` also counts the lost ones
    /// before the last packet that arrived.
    private static long arrived(JsonNode sum) {
        return sum.path("packets").asLong(0) - sum.path("lost_packets").asLong(0);
    }
}
