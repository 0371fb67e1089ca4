// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.linux.errno.ErrnoException;
import warren.linux.tun.Tun;
import warren.linux.udp.UdpPort;

/// The segmentation and coalescing offloads that the tunnel uses. Immutable.
///
/// @param tso the TUN device delivers unsegmented TCP packets
/// @param uso the TUN device delivers and accepts batches of datagrams; only together with `tso`
/// @param gso the kernel segments what we send (`UDP_SEGMENT`)
/// @param gro the kernel coalesces what we receive (`UDP_GRO`)
/// @param coalesce we coalesce received packets before the TUN device gets them
public record Offloads(boolean tso, boolean uso, boolean gso, boolean gro, boolean coalesce) {
    /// Developer knob, unstable: `none`, or the names of the offloads to use, separated by commas.
    public static final String VARIABLE = "WARREN_OFFLOADS";

    public static final Offloads ALL = new Offloads(true, true, true, true, true);

    private static final List<String> NAMES = List.of("tso", "uso", "gso", "gro", "coalesce");

    /// @param setting the value of [#VARIABLE]; null for none
    /// @throws IllegalArgumentException if a name is unknown
    public static Offloads wanted(@Nullable String setting) {
        if (setting == null) {
            return ALL;
        }
        List<String> names =
                setting.equals("none") ? List.of() : Arrays.asList(setting.split(",", -1));
        for (String name : names) {
            if (!NAMES.contains(name)) {
                throw new IllegalArgumentException(
                        VARIABLE + "=" + setting + ": " + name + " is not one of none, " + NAMES);
            }
        }
        return new Offloads(
                names.contains("tso"),
                names.contains("uso"),
                names.contains("gso"),
                names.contains("gro"),
                names.contains("coalesce"));
    }

    /// Creates the interface with the flags that these offloads need.
    Tun open(String name) throws ErrnoException {
        return needHeader() ? Tun.openWithHeader(name) : Tun.open(name);
    }

    boolean needHeader() {
        return tso || uso || coalesce;
    }

    /// Enables those of these offloads that the kernel supports, and returns them.
    Offloads turnOn(Tun tun) {
        boolean both = tso && uso && tun.offloadTcpAndUdp();
        boolean tcp = both || (tso && tun.offloadTcp());
        boolean canSegment = false;
        boolean canJoin = false;
        try (UdpPort probe = UdpPort.open(0)) {
            canSegment = probe.canSegment();
            canJoin = probe.receiveOffload();
        } catch (ErrnoException _) { // no socket can be opened: the tunnel reports that later
        }
        return new Offloads(
                tcp, both, gso && canSegment, gro && canJoin, coalesce && tun.hasHeader());
    }

    @Override
    public String toString() {
        String used =
                Stream.of(
                                tso ? "tso" : "",
                                uso ? "uso" : "",
                                gso ? "gso" : "",
                                gro ? "gro" : "",
                                coalesce ? "coalesce" : "")
                        .filter(name -> !name.isEmpty())
                        .collect(Collectors.joining(","));
        return used.isEmpty() ? "none" : used;
    }
}
