// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.net.IpAddress;

/// A set of grants as bytes: `count (2) | { length (1) | name | IPv4 address (4) } …`.
final class GrantCodec {
    private GrantCodec() {}

    static WireWriter encode(Set<NamedAddress> grants) {
        WireWriter out = new WireWriter().u16(grants.size());
        for (NamedAddress grant : new TreeSet<>(grants)) {
            out.u8(grant.name().length())
                    .put(grant.name().getBytes(US_ASCII))
                    .put(grant.address().toBytes());
        }
        return out;
    }

    static Set<NamedAddress> read(WireReader in) {
        Set<NamedAddress> grants = new HashSet<>();
        for (int left = in.u16(); left > 0 && !in.failed(); left--) {
            String name = new String(in.take(in.u8()), US_ASCII);
            if (NamedAddress.isName(name)) {
                grants.add(new NamedAddress(name, IpAddress.v4(in.u32())));
            } else {
                in.fail();
            }
        }
        return Set.copyOf(grants);
    }
}
