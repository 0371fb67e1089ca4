// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.net.IpAddress;

final class NamePageTest {
    private static final Identity NODE = Nodes.identity(1);
    private static final NamedAddress WEB = new NamedAddress("web", IpAddress.parse("10.100.0.3"));

    @Test
    void roundTripsAndVerifiesOnlyUnmodified() {
        NamePage page = NamePage.sign(3, 1L << 40, List.of(WEB), NODE, Nodes.CLUSTER);
        NamePage read = NamePage.parse(page.toBytes());
        assertEquals(page.toString(), String.valueOf(read));
        assertTrue(read.isSignedBy(NODE.key(), Nodes.CLUSTER));
        assertFalse(read.isSignedBy(NODE.key(), ClusterId.parse("1123456789")));
        assertFalse(read.isSignedBy(Nodes.identity(2).key(), Nodes.CLUSTER));
        byte[] forged = page.toBytes();
        forged[forged.length - 65] ^= 1; // the address
        assertFalse(NamePage.parse(forged).isSignedBy(NODE.key(), Nodes.CLUSTER));
    }

    @Test
    void aFullPageFitsItsLimit() {
        String longest = "a".repeat(NamedAddress.MAX_LENGTH);
        List<NamedAddress> names =
                Collections.nCopies(13, new NamedAddress(longest, WEB.address()));
        assertTrue(NamePage.fit(names));
        byte[] bytes = NamePage.sign(31, Long.MAX_VALUE, names, NODE, Nodes.CLUSTER).toBytes();
        assertTrue(bytes.length <= NamePage.MAX_LENGTH);
        List<NamedAddress> more = Collections.nCopies(14, names.getFirst());
        assertThrows(
                IllegalArgumentException.class,
                () -> NamePage.sign(0, 1, more, NODE, Nodes.CLUSTER));
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "a", "my_app-1", "db.main", "0"})
    void acceptsContainerNames(String name) {
        assertTrue(NamedAddress.isName(name));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "Web", "-a", "a-", "a..b", ".a", "a.", "a b", "a/b", "a:1", "é"})
    void refusesInvalidDnsNames(String name) {
        assertFalse(NamedAddress.isName(name));
        byte[] bytes = NamePage.sign(0, 1, List.of(WEB), NODE, Nodes.CLUSTER).toBytes();
        bytes[14] = '/'; // in the name
        assertNull(NamePage.parse(bytes));
    }

    @Test
    void aNameHasLabelsThatStartAndEndWithALetterOrDigit() {
        String label = "[a-z0-9]([a-z0-9_-]*[a-z0-9])?";
        Random random = new Random(Long.getLong("warren.seed", 1));
        for (int i = 0; i < 20_000; i++) {
            String text =
                    random.ints(random.nextInt(7), 0, 8)
                            .mapToObj(it -> "az09._-A".substring(it, it + 1))
                            .collect(Collectors.joining());
            assertEquals(
                    text.matches(label + "([.]" + label + ")*"), NamedAddress.isName(text), text);
        }
    }
}
