// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import static warren.agent.AgentSamples.print;

import static java.nio.charset.StandardCharsets.US_ASCII;

import warren.agent.machine.container.Availability;
import warren.agent.machine.container.ComposeProject;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.container.DataSet;
import warren.agent.machine.container.Readiness;
import warren.agent.naming.discovery.Description;
import warren.agent.naming.discovery.Description.Port;
import warren.agent.naming.discovery.DescriptionMessage;
import warren.agent.naming.discovery.EncodedDescription;
import warren.agent.naming.discovery.ShareLabel;
import warren.cluster.node.NamedAddress;
import warren.net.IpAddress;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// A shared container's description, the datagrams that fetch it, and its names in each state.
public final class ShareSamples {
    public static void printAll() {
        var description =
                new Description(
                        "0123456789abcdef".repeat(4),
                        true,
                        "web",
                        "shop:1",
                        new ShareLabel("traefik,VIRTUAL_"),
                        List.of(new Port(80, "tcp"), new Port(53, "udp"), new Port(9, "sctp")),
                        new TreeMap<>(Map.of("traefik.enable", "true")),
                        List.of("VIRTUAL_HOST=shop.example"),
                        0);
        print("description", description.encode());

        var request = new DescriptionMessage.Request("0123456789ab", -2, 1024);
        print("description-request", request.encode());
        var piece = new DescriptionMessage.Piece(request, 1026, new byte[] {3, 4});
        print("description-piece", piece.encode());

        var encoded = EncodedDescription.of(description.encode());
        IpAddress address = IpAddress.parse("10.100.0.2");
        for (Readiness state : Readiness.values()) {
            var shares = List.of(encoded.toShare(state));
            var availability = new Availability(state != Readiness.UNHEALTHY, state, shares, false);
            var project = ComposeProject.NONE;
            var names =
                    new ContainerNames(
                            "web",
                            List.of(),
                            "",
                            availability,
                            Map.of(),
                            Set.of(),
                            project,
                            DataSet.NONE,
                            "");
            var container = new Container("id", names, Path.of("/"), null, address, "eth0");
            var published =
                    NameEncoding.encode(container, Set.of()).stream().map(NamedAddress::name);
            print("names-" + state, String.join(" ", published.toList()).getBytes(US_ASCII));
        }
    }
}
