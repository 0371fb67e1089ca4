// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.cni;

import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.engine.cni.CniException.Code;
import warren.agent.machine.container.ContainerLink;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.naming.names.Names;
import warren.linux.route.Route;
import warren.net.IpAddress;

/// The result of an `ADD`: written for the runtime, and read again at a `CHECK`.
final class CniResult {
    private CniResult() {}

    /// Builds the result of `ADD`, extending that of earlier plugins in the chain.
    ///
    /// @param addresses of the container, IPv4 and IPv6
    /// @param isFirst whether the container has no other attachment
    static ObjectNode of(
            CniCall call, ContainerLink link, List<IpAddress> addresses, boolean isFirst) {
        ObjectNode result = JsonNodeFactory.instance.objectNode().put("cniVersion", call.version());
        if (call.configuration().path("prevResult") instanceof ObjectNode before) {
            result.setAll(before.deepCopy().without("cniVersion"));
        }
        ArrayNode interfaces = result.withArray("interfaces");
        ObjectNode onHost = interfaces.addObject().put("name", link.hostInterface());
        int index = interfaces.size();
        ObjectNode inside = interfaces.addObject().put("name", call.ifname());
        inside.put("mac", link.mac()).put("sandbox", call.netns());
        if (!call.isBefore("1.1.0")) {
            onHost.put("mtu", link.mtu());
            inside.put("mtu", link.mtu());
        }
        ArrayNode ips = result.withArray("ips");
        for (IpAddress address : addresses) {
            ObjectNode ip = ips.addObject();
            if (call.isBefore("1.0.0")) {
                ip.put("version", address.isV4() ? "4" : "6");
            }
            ip.put("address", address + "/" + address.bits())
                    .put("gateway", gateway(address).toString())
                    .put("interface", index);
        }
        ArrayNode routes = result.withArray("routes");
        for (Route route : link.routes()) {
            routes.addObject()
                    .put("dst", route.destination().toString())
                    .put("gw", String.valueOf(route.gateway()));
        }
        JsonNode dns = call.configuration().path("dns");
        if (dns.isObject() || !result.has("dns")) {
            IpAddress server = isFirst ? NodeNetwork.GATEWAY_IPV4 : furtherResolver(call.ifname());
            result.set("dns", dns.isObject() ? dns : ownDns(server));
        }
        return result;
    }

    /// Each attachment needs a name server of its own, because `podman network disconnect` deletes
    /// that server from `resolv.conf` even if another network has reported it too. Names that
    /// differ only in their last character, as Podman's do, get different addresses.
    private static IpAddress furtherResolver(String ifname) {
        int first = (int) NodeNetwork.FURTHER_RESOLVERS.address().low() + 1;
        return IpAddress.v4(first + Math.floorMod(ifname.hashCode(), 254));
    }

    /// Runtimes that write the container's `resolv.conf` use these settings.
    private static ObjectNode ownDns(IpAddress server) {
        ObjectNode dns = JsonNodeFactory.instance.objectNode();
        dns.putArray("nameservers").add(server.toString());
        dns.putArray("search").add(Names.SEARCH_DOMAIN);
        return dns;
    }

    private static IpAddress gateway(IpAddress address) {
        return address.isV4() ? NodeNetwork.GATEWAY_IPV4 : NodeNetwork.GATEWAY_IPV6;
    }

    /// Compares the result of `ADD` with the container's current state.
    static void check(CniCall call, ContainerLink link) throws CniException {
        JsonNode before = call.configuration().path("prevResult");
        if (!before.isObject()) {
            throw new CniException(
                    Code.CONFIGURATION,
                    "the network configuration has no prevResult",
                    "the container runtime has to pass on the result of ADD");
        }
        if (!link.up()) {
            throw lost(call, "its interface " + call.ifname() + " is down");
        }
        for (JsonNode ip : before.path("ips")) {
            String address = ip.path("address").stringValue("").replaceFirst("/.*", "");
            JsonNode owner = before.path("interfaces").path(ip.path("interface").intValue(-1));
            boolean ours = owner.path("sandbox").stringValue("").equals(call.netns());
            if (ours && link.addresses().stream().noneMatch(it -> it.toString().equals(address))) {
                throw lost(call, call.ifname() + " has lost the address " + address);
            }
        }
        for (JsonNode route : before.path("routes")) {
            requireRoute(call, link, route);
        }
    }

    /// Routes through other gateways belong to other plugins and are not checked.
    private static void requireRoute(CniCall call, ContainerLink link, JsonNode wanted)
            throws CniException {
        String destination = wanted.path("dst").stringValue("");
        String gateway = wanted.path("gw").stringValue("");
        boolean ours =
                gateway.equals(NodeNetwork.GATEWAY_IPV4.toString())
                        || gateway.equals(NodeNetwork.GATEWAY_IPV6.toString());
        if (ours
                && link.routes().stream()
                        .noneMatch(route -> route.destination().toString().equals(destination))) {
            throw lost(call, "it has lost the route to " + destination);
        }
    }

    private static CniException lost(CniCall call, String what) {
        return new CniException(
                Code.CONTAINER,
                "container " + call.container() + ": " + what,
                "restart the container, or find out what changed its network");
    }
}
