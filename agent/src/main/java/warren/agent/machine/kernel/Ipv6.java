// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import warren.linux.route.Link;
import warren.linux.route.LinkSettings;
import warren.linux.route.Rtnetlink;
import warren.linux.sysctl.LinkSetting;
import warren.linux.sysctl.Sysctl;

/// Ensures that this process can use IPv6, which node addresses need.
///
/// The JDK checks once, when it loads its network library, whether the host has an IPv6 address,
/// and never uses IPv6 if not (`IPv6_supported` in `net_util_md.c`). A host with IPv6 disabled on
/// every interface has none until the tunnel is up, which is too late. The first `FileChannel` also
/// loads that library, so this class uses `java.io`.
public final class Ipv6 {
    /// One line per address in the namespace. Missing if the kernel runs without IPv6.
    private static final Path ADDRESSES = Path.of("/proc/net/if_inet6");

    private static final String LOOPBACK = "lo";

    private Ipv6() {}

    /// Restores the loopback address if the host has no IPv6 address at all. Call it before
    /// anything else uses the JDK's network classes or reads a file.
    ///
    /// @throws IOException with a remedy, if that is not possible
    public static void ensure() throws IOException {
        if (!Files.exists(ADDRESSES)) {
            throw new IOException(
                    "the kernel runs without IPv6, which node addresses need;"
                            + " boot it without ipv6.disable=1");
        }
        if (hasAddress()) {
            return;
        }
        String setting = Sysctl.of(LinkSetting.IPV6_DISABLE, LOOPBACK).toString();
        try (FileOutputStream file = new FileOutputStream(setting)) {
            file.write('0');
        }
        try (Rtnetlink rtnetlink = Rtnetlink.open()) {
            Link loopback = rtnetlink.link(LOOPBACK);
            if (loopback != null && !loopback.up()) {
                rtnetlink.linkSet(loopback.index(), LinkSettings.NONE.withUp(true));
            }
        }
        if (!hasAddress()) {
            throw new IOException(
                    "no interface has an IPv6 address, not even lo; give it one:"
                            + " ip addr add ::1/128 dev lo");
        }
    }

    private static boolean hasAddress() throws IOException {
        try (FileInputStream file = new FileInputStream(ADDRESSES.toFile())) {
            return file.read() >= 0;
        }
    }
}
