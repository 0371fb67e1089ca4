// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;

/// How long a [PresetSecret] admits nodes, as seen at one moment. Members pass on the age instead
/// of a time of day, so their clocks need not agree. Immutable.
///
/// @param limit the age at which the secret expires; null if it never does
/// @param age the time since the cluster was created
public record SecretLifetime(@Nullable Duration limit, Duration age) {
    public SecretLifetime plus(Duration elapsed) {
        return new SecretLifetime(limit, age.plus(elapsed));
    }

    public boolean hasExpired() {
        return limit != null && age.compareTo(limit) >= 0;
    }

    /// The limit and the age in seconds, four bytes each. A limit of 0 stands for none.
    byte[] toBytes() {
        return new WireWriter().u32(limit == null ? 0 : seconds(limit)).u32(seconds(age)).toBytes();
    }

    private static int seconds(Duration duration) {
        return Math.clamp(duration.toSeconds(), 0, Integer.MAX_VALUE);
    }

    /// Null if the input is malformed.
    static @Nullable SecretLifetime read(WireReader in) {
        int limit = in.u32();
        int age = in.u32();
        return in.failed() || limit < 0 || age < 0
                ? null
                : new SecretLifetime(
                        limit == 0 ? null : Duration.ofSeconds(limit), Duration.ofSeconds(age));
    }
}
