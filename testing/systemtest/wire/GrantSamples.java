// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.util.Base64;
import java.util.List;
import java.util.Set;
import warren.cluster.node.NamedAddress;
import warren.net.IpAddress;

/// Prints a grant message of each kind, in Base64.
final class GrantSamples {
    static void main() {
        NamedAddress web = new NamedAddress("web", IpAddress.parse("10.100.0.2"));
        NamedAddress api = new NamedAddress("api", IpAddress.parse("10.100.200.3"));
        List<GrantMessage> messages =
                List.of(
                        new GrantMessage.Request(1, 2, Set.of(web, api), Set.of(web)),
                        new GrantMessage.Granted(3, 4, Set.of(api)),
                        new GrantMessage.Retry(5, -6),
                        new GrantMessage.Recall());
        messages.forEach(it -> IO.println(Base64.getEncoder().encodeToString(it.encode())));
    }
}
