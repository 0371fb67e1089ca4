// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import warren.control.AttachRequest;
import warren.control.Attachment;
import warren.control.DetachRequest;
import warren.control.ProtectedAttachRequest;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// Attaches and detaches the namespaces of one node, as `warren attach` or a CNI runtime does.
record ContainerRuntime(WarrenNode node) {
    /// @return the container's addresses by network
    Map<String, String> attach(Workload container) {
        Map<String, String> addresses = new HashMap<>();
        for (String network : container.networks()) {
            String address =
                    container.needsCni()
                            ? JsonMapper.shared()
                                    .readTree(cni("ADD", container, network))
                                    .at("/ips/0/address")
                                    .asString()
                            : attachDirectly(container, network).address();
            addresses.put(network, withoutLength(address));
        }
        return addresses;
    }

    void detach(Workload container) {
        if (container.needsCni()) {
            container.networks().forEach(network -> cni("DEL", container, network));
        } else {
            node.ask(agent -> agent.detach(new DetachRequest(container.name())));
        }
    }

    private Attachment attachDirectly(Workload container, String network) {
        var request =
                new AttachRequest(
                        container.name(),
                        "/run/netns/" + container.name(),
                        Testbed.SUBNETS.get(network),
                        null);
        return node.ask(
                agent ->
                        container.allow().isEmpty()
                                ? agent.attach(request)
                                : agent.attachProtected(
                                        new ProtectedAttachRequest(request, container.rule())));
    }

    private String cni(String command, Workload container, String network) {
        ObjectNode configuration = JsonMapper.shared().createObjectNode();
        configuration.put("cniVersion", "1.0.0").put("type", "warren").put("name", network);
        if (Testbed.SUBNETS.containsKey(network)) {
            configuration.put("subnet", Testbed.SUBNETS.get(network));
        }
        if (!container.allow().isEmpty()) {
            configuration.put("warren.allow", container.rule());
        }
        if (!container.service().isEmpty()) {
            configuration
                    .putObject("runtimeConfig")
                    .putObject("aliases")
                    .putArray(network)
                    .add(container.service());
        }
        return node.machine()
                .runWithInput(
                        configuration.toString(),
                        "env",
                        "CNI_COMMAND=" + command,
                        "CNI_CONTAINERID=" + container.name(),
                        "CNI_NETNS=/run/netns/" + container.name(),
                        "CNI_IFNAME=eth" + container.networks().indexOf(network),
                        Path.of(Dist.launcher()).resolveSibling("../lib/cni").toString())
                .orFail()
                .out();
    }

    static String withoutLength(String address) {
        return address.split("/", 2)[0];
    }
}
