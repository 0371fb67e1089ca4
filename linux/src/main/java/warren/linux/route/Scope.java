// SPDX-License-Identifier: Apache-2.0
package warren.linux.route;

/// The distance of an address or of a route's destination: `enum rt_scope_t` of
/// `include/uapi/linux/rtnetlink.h`. Administrators may define numbers without a name.
public record Scope(int number) {
    public static final Scope UNIVERSE = new Scope(0);
    public static final Scope LINK = new Scope(253);
    public static final Scope HOST = new Scope(254);
    public static final Scope NOWHERE = new Scope(255);

    public Scope {
        if (number < 0 || number > 255) {
            throw new IllegalArgumentException("scope " + number);
        }
    }
}
