// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// What a worker may use. Its invitation fixes the limits, and each of its records repeats them.
/// Immutable.
///
/// ```
/// flags (1) | overlay network (4 + 1) | length (1) | a bit for each network |
/// the hash of each isolated network's name (2) |
/// length (1) | the end of its devices' names | names, with commas
/// ```
///
/// @param overlay the cluster's, so that a record can be checked without further knowledge
/// @param networks for each [ContainerNetwork#number], the [#hash] of the network's name at the
///     time of the invitation, or [#UNNAMED]. A subnet that later gets another name must not be
///     open to the worker
/// @param names the container names that other nodes accept from the worker
/// @param shares whether the worker may publish labels for discovery
/// @param devices what the names of its devices end with, after a dot; null if it may have none
public record WorkerLimits(
        OverlayNetwork overlay,
        Map<Integer, Integer> networks,
        Set<String> names,
        boolean shares,
        @Nullable String devices) {
    /// The most bytes of all names, with a comma between two names.
    public static final int MAX_NAMES_LENGTH = 128;

    /// The hash of the default network, and of a subnet without a name.
    public static final int UNNAMED = 0;

    /// Leaves a record room for endpoints and claims.
    private static final int MAX_NETWORKS = 16;

    private static final int MAX_NETWORK = 64;
    private static final int FLAT = 1;
    private static final int SHARES = 2;

    public WorkerLimits {
        networks = Map.copyOf(networks);
        names = Set.copyOf(names);
        if (networks.size() > MAX_NETWORKS) {
            throw new IllegalArgumentException(
                    "a worker may use at most " + MAX_NETWORKS + " networks");
        }
        int last = overlay.separate() == null ? 0 : MAX_NETWORK;
        if (networks.keySet().stream().anyMatch(it -> it < 0 || it > last)) {
            throw new IllegalArgumentException("the cluster has no such network");
        }
        if (!names.stream().allMatch(NamedAddress::isName)
                || (devices != null && !NamedAddress.isName(devices))) {
            throw new IllegalArgumentException("a worker's names must be DNS names in lower case");
        }
        if (String.join(",", names).length() > MAX_NAMES_LENGTH) {
            throw new IllegalArgumentException(
                    "a worker's names may have "
                            + MAX_NAMES_LENGTH
                            + " characters in total, including the commas");
        }
    }

    /// From 1 to 65,535. Only admins name networks, so this has to detect only mistakes.
    public static int hash(String network) {
        return 1 + Math.floorMod(network.hashCode(), 0xffff);
    }

    /// Whether the worker may use an isolated subnet, but not as the network with this name.
    public boolean conflictsWith(int subnet, String network) {
        return networks.getOrDefault(subnet, hash(network)) != hash(network);
    }

    public boolean hasNetwork(int number) {
        return networks.containsKey(number);
    }

    /// Whether the claim is valid, and inside one of the worker's networks.
    public boolean allows(Claim claim) {
        return overlay.admits(claim)
                && hasNetwork(overlay.around(claim.prefix().address()).number());
    }

    /// Whether a name is listed, or is that of one of the worker's devices.
    public boolean allows(String name) {
        return names.contains(name) || isDevice(name);
    }

    public boolean isDevice(String name) {
        int dot = name.indexOf('.');
        return dot > 0 && name.substring(dot + 1).equals(devices);
    }

    /// Equal limits have equal bytes.
    public byte[] toBytes() {
        BitSet bits = new BitSet();
        networks.keySet().forEach(bits::set);
        byte[] mask = bits.toByteArray();
        byte[] gateway = devices == null ? new byte[0] : devices.getBytes(US_ASCII);
        WireWriter hashes = new WireWriter();
        bits.stream()
                .filter(it -> it > 0)
                .forEach(it -> hashes.u16(networks.getOrDefault(it, UNNAMED)));
        return new WireWriter()
                .u8((overlay.flat() ? FLAT : 0) | (shares ? SHARES : 0))
                .put(overlay.prefix())
                .u8(mask.length)
                .put(mask)
                .put(hashes.toBytes())
                .u8(gateway.length)
                .put(gateway)
                .put(names.stream().sorted().collect(Collectors.joining(",")).getBytes(US_ASCII))
                .toBytes();
    }

    /// Null unless [#toBytes] could have written exactly these bytes. So a worker cannot hide a
    /// right in its record that only a later release would notice.
    public static @Nullable WorkerLimits parse(byte[] bytes) {
        WireReader in = new WireReader(bytes);
        int flags = in.u8();
        byte[] address = in.take(4);
        int length = in.u8();
        BitSet mask = BitSet.valueOf(in.take(in.u8()));
        Map<Integer, Integer> networks = new HashMap<>();
        mask.stream().forEach(it -> networks.put(it, it == 0 ? UNNAMED : in.u16()));
        String gateway = new String(in.take(in.u8()), US_ASCII);
        String names = new String(in.take(in.remaining()), US_ASCII);
        if (in.failed()) {
            return null;
        }
        try {
            var limits =
                    new WorkerLimits(
                            new OverlayNetwork(
                                    new IpPrefix(IpAddress.of(address), length),
                                    (flags & FLAT) != 0),
                            networks,
                            names.isEmpty() ? Set.of() : Set.copyOf(List.of(names.split(",", -1))),
                            (flags & SHARES) != 0,
                            gateway.isEmpty() ? null : gateway);
            return Arrays.equals(limits.toBytes(), bytes) ? limits : null;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }
}
