// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.MemoryNetwork;
import warren.cluster.node.HostPort;

final class AddressSearchTest {
    private final Host host = new MemoryNetwork(1).add();
    private final List<JoinAddress> member =
            JoinAddress.tcp(List.of(new HostPort("192.0.2.1", 51821)));

    @ParameterizedTest
    @CsvSource({
        "BUSY BUSY BUSY BUSY BUSY, true",
        "STALLED STALLED, true",
        "STALLED STALLED STALLED, false",
        "BUSY STALLED STALLED STALLED STALLED, true",
        "REFUSED, false",
        "BUSY REFUSED, false"
    })
    void waitsOnlyForAMemberThatIsOverloaded(String failures, boolean succeeds) {
        Iterator<String> remaining = List.of(failures.split(" ", -1)).iterator();
        AddressSearch.Exchange<String> exchange =
                (_, _) -> {
                    if (remaining.hasNext()) {
                        throw FailedDial.Cause.valueOf(remaining.next()).error("failed");
                    }
                    return "joined";
                };
        Executable search = () -> AddressSearch.patiently(host, member, exchange);
        if (succeeds) {
            assertDoesNotThrow(search);
        } else {
            assertThrows(JoinDialer.NotJoinedException.class, search);
        }
        assertFalse(remaining.hasNext());
    }

    @Test
    void givesUpOnAMemberThatStaysBusy() {
        long startNanos = host.nanoTime();
        AddressSearch.Exchange<String> busy =
                (_, _) -> {
                    throw FailedDial.Cause.BUSY.error("busy");
                };
        assertThrows(
                JoinDialer.NotJoinedException.class,
                () -> AddressSearch.patiently(host, member, busy));
        assertEquals(135, TimeUnit.NANOSECONDS.toSeconds(host.nanoTime() - startNanos), 2.0);
    }
}
