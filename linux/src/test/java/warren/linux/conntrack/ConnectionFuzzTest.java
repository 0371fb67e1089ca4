// SPDX-License-Identifier: Apache-2.0
package warren.linux.conntrack;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import warren.linux.netlink.PayloadReader;

class ConnectionFuzzTest {
    /// A request to delete without a tuple would flush the whole table.
    @FuzzTest
    void aDecodedEntryHasATuple(byte[] payload) {
        Connection connection = ConnectionTable.decode(PayloadReader.of(payload));
        assertTrue(connection == null || connection.key().tuple().hasRemaining());
    }
}
