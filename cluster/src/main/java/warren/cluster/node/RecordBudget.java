// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.net.WebSocketUrl;

/// Keeps a node's own record within [NodeRecord#MAX_LENGTH]. A change that a user requests is
/// checked with [#excess] first. A change that cannot be refused goes through [#trim].
public final class RecordBudget {
    /// The hint that tells a user how to make room in the record.
    public static final String REMEDY =
            "detach containers with fixed addresses, remove a trusted subnet, or set fewer"
                    + " or shorter names with `warren endpoint --set`";

    /// The room that is reserved for the version, the capabilities and an ephemeral node's timeout.
    static final int RESERVED_LENGTH =
            NodeRecordCodec.releaseFields(EnumSet.allOf(Capability.class), ReleaseVersion.CURRENT)
                            .length
                    + NodeRecordCodec.FORGET_AFTER_LENGTH;

    private RecordBudget() {}

    /// How many bytes too long the record would be; 0 if it fits. Reserves room for secret
    /// rotations, the version, the capabilities and a first address block.
    public static int excess(NodeContent content) {
        NodeContent grown = content.withEpochs(Collections.nCopies(NodeContent.MAX_EPOCHS, 0));
        if (grown.claims().isEmpty()) {
            grown =
                    grown.withClaims(
                            List.of(new Claim(OverlayNetwork.DEFAULT.prefix(), Claim.MAX_LAMPORT)));
        }
        return Math.max(0, NodeRecordCodec.length(grown) + RESERVED_LENGTH - NodeRecord.MAX_LENGTH);
    }

    /// Whether the record has room for the next key.
    public static boolean fitsNextKey(NodeContent content) {
        return roomAfterNextKey(content) >= 0;
    }

    /// The URL, or null if it would leave no room for a key rotation.
    public static @Nullable WebSocketUrl entryPoint(
            NodeContent content, @Nullable WebSocketUrl url) {
        return url != null
                        && NodeRecordCodec.entryPointField(url).length <= roomAfterNextKey(content)
                ? url
                : null;
    }

    private static int roomAfterNextKey(NodeContent content) {
        return NodeRecord.MAX_LENGTH
                - NodeRecordCodec.length(content)
                - RESERVED_LENGTH
                - NodeRecordCodec.nextKeyField(content.wireguardKey()).length;
    }

    /// The error message for a change with this [#excess].
    public static String overflow(String change, int excess) {
        return "%s would make the node record too long (%d bytes, at most %d)"
                .formatted(change, NodeRecord.MAX_LENGTH + excess, NodeRecord.MAX_LENGTH);
    }

    /// As much of `wanted` as fits. Gives up relays first, then all endpoints but the first, then
    /// the newest claims. Secret tags and trusted subnets always stay: both ends must agree on
    /// them.
    public static NodeContent trim(NodeContent wanted) {
        NodeContent content = wanted.withRelays(List.of());
        while (!fits(content) && content.endpoints().size() > 1) {
            content = content.withEndpoints(withoutLast(content.endpoints()));
        }
        while (!fits(content)) {
            List<Claim> claims = new ArrayList<>(content.claims());
            claims.remove(
                    Collections.max(
                            claims,
                            Comparator.comparing(Claim::asked)
                                    .thenComparing(claim -> claim.prefix().isSingle())
                                    .thenComparingLong(Claim::lamport)));
            content = content.withClaims(claims);
        }
        content = content.withRelays(wanted.relays());
        while (!fits(content)) {
            content = content.withRelays(withoutLast(content.relays()));
        }
        return content;
    }

    /// Describes each part of `wanted`, and of this release, that is missing from `signed`.
    public static List<String> omissions(NodeContent wanted, NodeRecord signed) {
        NodeContent content = signed.content();
        List<String> omitted = new ArrayList<>();
        missing(wanted.claims(), content.claims())
                .forEach(claim -> omitted.add("addresses " + claim.prefix()));
        missing(wanted.endpoints(), content.endpoints())
                .forEach(endpoint -> omitted.add("endpoint " + endpoint));
        missing(wanted.relays(), content.relays()).forEach(relay -> omitted.add("relay " + relay));
        if (!Stream.of(Capability.values()).allMatch(signed::supports)) {
            omitted.add("capabilities");
        }
        if (signed.version() == null) {
            omitted.add("version");
        }
        return omitted;
    }

    /// Other nodes would refuse a worker's record without its timeout.
    private static boolean fits(NodeContent content) {
        int timeout = content.limits() == null ? 0 : NodeRecordCodec.FORGET_AFTER_LENGTH;
        return NodeRecordCodec.length(content) + timeout <= NodeRecord.MAX_LENGTH;
    }

    private static <T> Stream<T> missing(List<T> wanted, List<T> present) {
        return wanted.stream().filter(each -> !present.contains(each));
    }

    private static <T> List<T> withoutLast(List<T> list) {
        return list.subList(0, list.size() - 1);
    }
}
