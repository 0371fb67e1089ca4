// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Readiness;
import warren.agent.machine.container.Share;

/// A [Share] as a name in gossip: `ID-HASH-STATE.s.w.invalid`. The state is part of the same name,
/// because separate names may travel in separate datagrams, and a proxy must never see a starting
/// container without its state.
public final class ShareMarker {
    private static final String SUFFIX = ".s" + NameEncoding.RESERVED;
    private static final Pattern MARKER =
            Pattern.compile("([0-9a-f]{12})-([0-9a-f]{8})-([0-4])" + Pattern.quote(SUFFIX));

    /// By the number that stands for each state in a marker.
    private static final List<Readiness> STATES =
            List.of(
                    Readiness.READY,
                    Readiness.STARTING,
                    Readiness.UNHEALTHY,
                    Readiness.PAUSED,
                    Readiness.STOPPING);

    private ShareMarker() {}

    public static String encode(Share share) {
        return share.id()
                + "-"
                + HexFormat.of().toHexDigits(share.hash())
                + "-"
                + STATES.indexOf(share.readiness())
                + SUFFIX;
    }

    /// Null for any other name.
    public static @Nullable Share parse(String name) {
        if (!isMarker(name)) {
            return null;
        }
        Matcher parts = MARKER.matcher(name);
        return parts.matches()
                ? new Share(
                        parts.group(1),
                        HexFormat.fromHexDigits(parts.group(2)),
                        STATES.get(Integer.parseInt(parts.group(3))))
                : null;
    }

    static boolean isMarker(String name) {
        return name.endsWith(SUFFIX);
    }
}
