// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.confine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AccountTest {
    @Test
    void usesThePackagesAccount() throws IOException {
        List<String> passwd =
                List.of("# comment", "+", "", "warren-relay:x:990:985::/:/sbin/nologin");
        assertEquals(new Account(990, 985), Account.choose(Role.RELAY, passwd, List.of()));
    }

    @Test
    void ignoresAnAccountWithRootsUserOrGroup() throws IOException {
        List<String> passwd = List.of("warren-relay:x:0:985", "warren-relay:x:990:0");
        assertEquals(new Account(65522, 65522), Account.choose(Role.RELAY, passwd, List.of()));
    }

    @Test
    void spareIdsBelongToNoOtherAccountGroupOrRole() throws IOException {
        List<Integer> ids = new ArrayList<>();
        for (Role role : Role.values()) {
            ids.add(
                    Account.choose(role, List.of("app:x:65520:65521"), List.of("docker:x:65522:"))
                            .uid());
        }
        assertEquals(List.of(65524, 65525, 65526, 65523), ids);
    }

    @Test
    void neverFallsBackToNobody() {
        List<String> groups = List.of("a:x:65522:", "b:x:65526:", "c:x:65530:");
        IOException e =
                assertThrows(
                        IOException.class, () -> Account.choose(Role.RELAY, List.of(), groups));
        assertTrue(e.getMessage().contains("useradd"), e.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"warren-tunnel:x:881:882", "warren-tunnel:x:882:881"})
    void ignoresAnAccountThatSharesItsUserOrGroupId(String other) throws IOException {
        List<String> passwd = List.of("warren-relay:x:881:881", other);
        assertEquals(new Account(65522, 65522), Account.choose(Role.RELAY, passwd, List.of()));
    }
}
