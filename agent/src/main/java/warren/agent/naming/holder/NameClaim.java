// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.holder;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.ServiceId;
import warren.control.text.NameHash;

/// A set of data's claim to a name, as other nodes see it. Immutable.
///
/// Gossip carries the claim as the name `KEY-NETWORK-KINDPRIORITY[-SCOPE[-s]].h.w.invalid`.
///
/// @param key see [#key(String)]
/// @param network the number of the network
/// @param scope the Compose service for which the set holds the name, as [ServiceId#hashed] returns
/// it. The same service of another project may hold the name too
/// @param priority the higher one wins; see [Arbiter]
/// @param isSeparate whether the claim competes only within its project, and so leaves the name to
///     a set outside Compose too
public record NameClaim(
        String key, int network, ServiceId scope, Kind kind, long priority, boolean isSeparate) {
    /// The priority of the containers that ran when their node was upgraded from 0.3.0. These
    /// claims do not compete with each other.
    public static final long INHERITED = 0;

    private static final String SUFFIX = ".h.w.invalid";
    private static final int RADIX = 36;

    /// Makes the priority a positive number of seven digits.
    private static final long OFFSET = 1L << 35;

    static final long MAX_PRIORITY = OFFSET - 1;

    private static final Pattern MARKER =
            Pattern.compile(
                    "([0-9a-f]{12})-([0-9]{1,5})-([apr])([0-9a-z]{1,7})(?:-([0-9a-f]{8})([0-9a-f]{8})(-s)?)?"
                            + Pattern.quote(SUFFIX));

    public enum Kind {
        /// The name leads to the set for all clients, except those of a project with its own set.
        ALL('a'),
        /// The name leads to the set only for the clients of its own project.
        PROJECT('p'),
        /// The set was removed. The claim stays until the nodes of former holders have withdrawn
        /// theirs.
        RELEASED('r');

        private final char letter;

        Kind(char letter) {
            this.letter = letter;
        }
    }

    /// @param name in lower case
    public static String key(String name) {
        return NameHash.of(name, 6);
    }

    public String encode() {
        String service =
                scope.equals(ServiceId.NONE)
                        ? ""
                        : "-" + scope.project() + scope.name() + (isSeparate ? "-s" : "");
        return key
                + "-"
                + network
                + "-"
                + kind.letter
                + Long.toString(priority + OFFSET, RADIX)
                + service
                + SUFFIX;
    }

    public static boolean isMarker(String name) {
        return name.endsWith(SUFFIX);
    }

    /// Null for any other name.
    public static @Nullable NameClaim parse(String name) {
        if (!isMarker(name)) {
            return null;
        }
        Matcher parts = MARKER.matcher(name);
        if (!parts.matches()) {
            return null;
        }
        return new NameClaim(
                parts.group(1),
                Integer.parseInt(parts.group(2)),
                parts.group(5) == null
                        ? ServiceId.NONE
                        : new ServiceId(parts.group(5), parts.group(6)),
                Stream.of(Kind.values())
                        .filter(it -> it.letter == parts.group(3).charAt(0))
                        .findFirst()
                        .orElseThrow(),
                Math.min(Long.parseLong(parts.group(4), RADIX) - OFFSET, MAX_PRIORITY),
                parts.group(7) != null);
    }

    public boolean isLive() {
        return kind != Kind.RELEASED;
    }

    public boolean isInherited() {
        return priority == INHERITED;
    }

    /// Whether this claim keeps a set with that scope from the name.
    public boolean competesWith(ServiceId other) {
        return competes(scope, isSeparate, other);
    }

    /// The same for a claim that has yet to be made.
    static boolean competes(ServiceId scope, boolean isSeparate, ServiceId other) {
        return isSeparate ? scope.project().equals(other.project()) : !scope.isNamesakeOf(other);
    }

    /// Whether a name is that of a Compose service.
    ///
    /// @param key see [#key(String)]
    public static boolean isNameOf(String key, ServiceId service) {
        return !service.equals(ServiceId.NONE)
                && key.startsWith(service.name()); // both are hashes of a name
    }

    /// A set that served only its own project still does so when it is created again.
    NameClaim released() {
        boolean isConfined = isSeparate || (kind == Kind.PROJECT && !scope.equals(ServiceId.NONE));
        return new NameClaim(key, network, scope, Kind.RELEASED, priority, isConfined);
    }

    /// Like [#released], but the claim beats no other claim.
    NameClaim voided() {
        return releasedAt(-OFFSET);
    }

    NameClaim releasedAt(long next) {
        return new NameClaim(key, network, scope, Kind.RELEASED, next, released().isSeparate);
    }

    NameClaim as(Kind next) {
        return new NameClaim(key, network, scope, next, priority, isSeparate);
    }
}
