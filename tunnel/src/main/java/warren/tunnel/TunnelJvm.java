// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import java.util.List;

/// The JVM flags of a tunnel process: a small process that never grows. The launcher passes them to
/// `warren wireguard`, and a process that daemonises passes them to its child.
///
/// The tunnel keeps C2, because native calls allocate without it. Its own AOT cache, one native
/// call shape (`CFunction`) and avoiding the JDK's log formatter cut the CPU time of startup to a
/// third. The flags against on-stack replacement and inlining halve C2's work under the first
/// traffic. Sealing and sending have one call site each, because inlining them twice takes a
/// quarter of C2's time.
public final class TunnelJvm {
    /// - `UseSerialGC`: no collector threads; only the control plane allocates, and little.
    /// - `Xms8m`, `Xmx64m`: a thousand peers need a few megabytes; packets live outside the heap.
    /// - `Xss512k`: a few threads with shallow stacks.
    /// - `ReservedCodeCacheSize`: a small program.
    /// - `UsePerfData` off: no file in `/tmp` that outlives a kill.
    /// - `UseBASE64Intrinsics` off: avoids CVE-2026-114938 on a JDK older than 25.0.5.1.
    /// - `TrimNativeHeapInterval`, in milliseconds: releases the 20 MB that the compilers used. The
    ///   packet path allocates nothing on the native heap.
    /// - `AOTCompileEagerly`: compiles at startup, with C1, what the training run behind the AOT
    ///   cache had compiled. Without a cache it does nothing.
    /// - `UseOnStackReplacement` off, or every loop would be compiled twice. Loops that never
    ///   return stay interpreted, so they must leave the work on packets to other methods.
    /// - `inline`: otherwise C2 often fails to remove the 40 bytes that the JDK allocates in each
    ///   native call that captures `errno`.
    /// - `dontinline`: C2 needs milliseconds for each inlined access to native memory, and would
    ///   compile the same accesses again in every caller while the first packets wait. The
    ///   listed methods run once per batch or have many accesses. Listing all of ours would
    ///   shorten the warm-up further, but cost 7% more CPU time per byte.
    public static final List<String> FLAGS =
            List.of(
                    "-XX:+UseSerialGC",
                    "-Xms8m",
                    "-Xmx64m",
                    "-Xss512k",
                    "-XX:ReservedCodeCacheSize=32m",
                    "-XX:-UsePerfData",
                    "-XX:-UseBASE64Intrinsics",
                    "-XX:TrimNativeHeapInterval=10000",
                    "-XX:+UnlockExperimentalVMOptions",
                    "-XX:+AOTCompileEagerly",
                    "-XX:-UseOnStackReplacement",
                    "-XX:CompileCommand=quiet",
                    "-XX:CompileCommand=inline,jdk.internal.foreign.abi.SharedUtils::checkNative",
                    dontInline("jdk.internal.foreign.SegmentBulkOperations::copy"),
                    dontInline("warren.linux.crypto.CipherBurst::add"),
                    dontInline("warren.linux.libc.SystemCall::once"),
                    dontInline("warren.tunnel.cipher.*::*"),
                    dontInline("warren.tunnel.userspace.*::*"),
                    dontInline("warren.tunnel.packet.Coalescer::add"),
                    dontInline("warren.tunnel.packet.InternetChecksum::sum"),
                    dontInline("warren.tunnel.packet.Segmenter::emit"),
                    dontInline("warren.tunnel.packet.Segmenter::fill"),
                    dontInline("warren.wireguard.Keypair::*"),
                    dontInline("warren.wireguard.Peer::*"),
                    dontInline("warren.wireguard.SendingKeys::*"));

    private TunnelJvm() {}

    private static String dontInline(String methods) {
        return "-XX:CompileCommand=dontinline," + methods;
    }
}
