// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import warren.cluster.node.Claim;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.cluster.store.StateFiles;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The content of the state file `addresses`. Earlier releases read it after a rollback, and reject
/// any additional bytes.
///
/// @param claims saved without the mark that says whether they are tentative
/// @param allocations the address of each container, by name
record AddressFile(long lamport, List<Claim> claims, SortedMap<String, IpAddress> allocations) {
    /// @throws IllegalArgumentException saying what is wrong with the file
    static AddressFile parse(byte[] file) {
        WireReader in = StateFiles.open(StateFiles.ADDRESSES, file, "addresses file");
        long lamport = in.u64();
        List<Claim> claims = new ArrayList<>();
        int claimed = in.u16();
        for (int i = 0; i < claimed && !in.failed(); i++) {
            byte[] address = in.take(4);
            int length = in.u8();
            long when = in.varint();
            if (in.failed() || length > 32 || when < 1 || when > Claim.MAX_LAMPORT) {
                throw StateFiles.damaged("addresses file");
            }
            claims.add(new Claim(new IpPrefix(IpAddress.of(address), length), when));
        }
        SortedMap<String, IpAddress> allocations = new TreeMap<>();
        int given = in.u16();
        for (int i = 0; i < given && !in.failed(); i++) {
            String name = new String(in.take(in.u16()), UTF_8);
            byte[] address = in.take(4);
            if (!in.failed()) {
                allocations.put(name, IpAddress.of(address));
            }
        }
        if (!in.isDone()) {
            throw StateFiles.damaged("addresses file");
        }
        return new AddressFile(lamport, claims, allocations);
    }

    byte[] toBytes() {
        WireWriter out = new WireWriter().u64(lamport).u16(claims.size());
        for (Claim claim : claims) {
            out.put(claim.prefix()).varint(claim.lamport());
        }
        out.u16(allocations.size());
        allocations.forEach(
                (name, address) -> {
                    byte[] text = name.getBytes(UTF_8);
                    out.u16(text.length).put(text).put(address.toBytes());
                });
        return StateFiles.seal(StateFiles.ADDRESSES, out);
    }
}
