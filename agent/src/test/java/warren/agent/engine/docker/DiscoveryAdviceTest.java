// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.control.Diagnosis;

/// Each mistake in the setup of discovery gets advice that can work, and no other advice.
class DiscoveryAdviceTest {
    @ParameterizedTest
    @CsvSource({
        "host, `serve = PORT` in agent.conf on host-a, connect|sidecar",
        "bridge, docker network connect NETWORK web, sidecar|serve",
        "none, without `network_mode: none`, connect|sidecar",
        "container:db, docker network connect NETWORK db, restart",
        "container:gone, docker restart web, connect"
    })
    void aSharedContainerWithoutAnAddress(String mode, String right, String wrong) {
        assertAdvice(DockerSamples.unattached(mode), right, wrong);
    }

    @ParameterizedTest
    @CsvSource({
        "host, the host reaches only the default network, docker network connect",
        "bridge, docker network connect front proxy, network_mode",
        "container:db, docker network connect front db, front proxy"
    })
    void aProxyOutsideAServedNetwork(String mode, String right, String wrong) {
        assertAdvice(DockerSamples.mount("", mode, "warren", "front"), right, wrong);
    }

    @ParameterizedTest
    @CsvSource({"host, warren", "none, front", "bridge, missing"})
    void aProxyThatNeedsNoChange(String mode, String served) {
        assertNull(DockerSamples.mount("", mode, served));
    }

    @ParameterizedTest
    @CsvSource({
        "Front, replace Front with front, create",
        "Warren, replace Warren with warren, create",
        "Blue, replace Blue with blue, create",
        "blue, adopt the network, agent.conf|internal",
        "back, warren network create --internal back, agent.conf",
        "green, replace green with front, create",
        "shop_default, not an isolated Warren network, adopt",
        "missing, warren network create missing, case-sensitive"
    })
    void anUnknownNetwork(String name, String right, String wrong) {
        assertAdvice(DockerSamples.unknownNetwork(name), right, wrong);
    }

    private static void assertAdvice(Diagnosis problem, String right, String wrong) {
        String line = problem.line();
        assertTrue(line.contains(right), line);
        assertFalse(Pattern.compile(wrong).matcher(line).find(), line);
    }

    @Test
    void aProxyOnOneNetworksSocketNeedsOnlyThatNetwork() {
        assertAdvice(
                DockerSamples.mount("", "host", "warren", "front"),
                "mount /run/warren/discovery-warren",
                "network connect");
        assertNull(DockerSamples.mount("-warren", "host", "warren", "front"));
        assertAdvice(
                DockerSamples.mount("-front", "bridge", "warren", "front"),
                "connect front proxy",
                "connect warren");
        assertAdvice(
                DockerSamples.mount("-back", "bridge", "front"),
                "add back to `discovery`",
                "connect");
        assertAdvice(
                DockerSamples.mount("-front/docker.sock", "bridge", "front"),
                "directory /run/warren/discovery-front",
                "connect");
    }
}
