// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.cni;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.base.problem.ProblemCode;
import warren.agent.engine.cni.CniException.Code;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerLink;
import warren.agent.membership.member.NetworkReplica;
import warren.agent.reconcile.Attachments;
import warren.cluster.network.NetworkEntry.Definition;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.NodeAddress;
import warren.control.Diagnosis;
import warren.control.RefusedException;
import warren.control.text.NameList;
import warren.net.IpAddress;

/// Implements the CNI commands for this node. Thread-safe.
///
/// Several configurations may use this plugin, and the runtime treats each as a network. So an
/// attachment's key consists of the network name, container ID and interface name. An attachment
/// lasts as long as its network namespace, even if its `DEL` never arrives.
public record CniNetwork(
        ClusterDescriptor cluster, Attachments attachments, NetworkReplica networks) {
    private static final Logger LOG = System.getLogger(CniNetwork.class.getName());

    /// The common prefix of the keys of a network's containers.
    private static String prefix(String network) {
        return Container.CNI_PREFIX + network + "/";
    }

    private static String key(CniCall call) {
        return prefix(call.network()) + call.container() + "/" + call.ifname();
    }

    /// Refuses while there are containers that CNI attached.
    void requireUnused() throws IOException {
        List<String> titles =
                Container.titles(attachments.all().stream().filter(Container::isCni).toList());
        if (!titles.isEmpty()) {
            throw RefusedException.of(
                    "containers are still attached through CNI: " + NameList.of(titles, 5),
                    "stop them first; `warren status` lists them");
        }
    }

    /// @param notYet the error while the cluster's networks are unknown
    CniOptions options(CniCall call, Code notYet) throws CniException, IOException {
        NetworkTable table =
                NetworkSelection.needsTable(call) ? networks.awaitTable() : networks.table();
        if (table == null) {
            throw new CniException(
                    notYet,
                    "this node does not know yet whether "
                            + call.network()
                            + " is an isolated network of the cluster",
                    "try again once the node reaches another member; see `warren status`");
        }
        return CniOptions.of(call, cluster, table);
    }

    /// The running containers that were started before the cluster had an isolated network with the
    /// name of their network, and that are therefore elsewhere.
    List<Diagnosis> problems() {
        List<Diagnosis> problems = new ArrayList<>();
        for (Definition network : networks.table().definitions()) {
            List<String> outside =
                    attachments.all().stream()
                            .filter(it -> it.name().startsWith(prefix(network.name())))
                            .filter(it -> !network.prefix(cluster.network()).contains(it.address()))
                            .map(Container::title)
                            .toList();
            if (!outside.isEmpty()) {
                problems.add(outsideNetwork(network.name(), outside));
            }
        }
        return problems;
    }

    static Diagnosis outsideNetwork(String network, List<String> containers) {
        return ProblemCode.NETWORK_CONFLICT
                .of("containers use a different network named " + network)
                .because(
                        "they were started before the cluster had that network, or before an upgrade: "
                                + NameList.of(containers, 5))
                .fix("restart these containers on this node");
    }

    ObjectNode add(CniCall call) throws CniException, IOException {
        CniOptions options = options(call, Code.TRY_LATER);
        String key = key(call);
        requireUsable(call, key);
        if (attachments.isAttached(key)) {
            throw new CniException(
                    Code.VARIABLES,
                    "container %s is already attached to %s as %s"
                            .formatted(call.container(), call.network(), call.ifname()),
                    "the container runtime has to DEL it first");
        }
        Path netns = Path.of(call.netns());
        IpAddress ipv4 = reserve(key, netns, options);
        IpAddress ipv6 = NodeAddress.container(cluster.id(), ipv4);
        try {
            ContainerLink link =
                    attachments.attachLink(
                            key,
                            options.names(),
                            options.rule(),
                            call.ports(),
                            netns,
                            call.ifname(),
                            ipv4);
            return CniResult.of(call, link, List.of(ipv4, ipv6), isOnlyAttachment(key));
        } catch (RefusedException e) {
            throw new CniException(Code.CONTAINER, e.problem());
        }
    }

    private boolean isOnlyAttachment(String key) {
        List<Container> all = attachments.all();
        return all.stream()
                .filter(it -> it.name().equals(key))
                .allMatch(own -> all.stream().filter(own::sharesNamespaceWith).count() == 1);
    }

    private static void requireUsable(CniCall call, String key) throws CniException {
        if (!Container.isInterfaceName(call.ifname())) {
            throw new CniException(
                    Code.VARIABLES,
                    "CNI_IFNAME cannot be \"" + call.ifname() + "\" here",
                    "use letters, digits and _.-, at most 15, as in eth1");
        }
        if (!Container.isNamespacePath(call.netns())) {
            throw new CniException(
                    Code.VARIABLES, "CNI_NETNS is not an absolute path: " + call.netns(), null);
        }
        if (!Container.isName(key)) {
            throw new CniException(
                    Code.VARIABLES,
                    "CNI_CONTAINERID and the network's name are too long together",
                    "use shorter ones");
        }
    }

    private IpAddress reserve(String key, Path netns, CniOptions options)
            throws CniException, IOException {
        try {
            return attachments.reserve(key, options.names(), netns, options.address());
        } catch (RefusedException e) {
            requireNamespace(netns);
            // Other causes may be temporary: a container may exit, or the tunnel come up.
            throw new CniException(Code.TRY_LATER, e.problem());
        } catch (IOException e) {
            throw new CniException(
                    Code.TRY_LATER,
                    "cannot reserve an address: " + e.getMessage(),
                    "see `warren status` and the agent's log");
        }
    }

    /// Throws a CNI error unless the path is a container's network namespace.
    private void requireNamespace(Path netns) throws CniException, IOException {
        try {
            attachments.requireNamespace(netns);
        } catch (RefusedException e) {
            throw new CniException(Code.VARIABLES, e.withContext("CNI_NETNS: ").problem());
        }
    }

    /// Never fails. What cannot be removed now is removed with the container's namespace.
    void delete(CniCall call) {
        delete(key(call));
    }

    private void delete(String key) {
        try {
            attachments.detachLink(key);
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "container stays attached until its namespace is deleted name={0} reason={1}",
                    key,
                    e.getMessage());
        }
    }

    void check(CniCall call) throws CniException, IOException {
        String key = key(call);
        ContainerLink link = attachments.isAttached(key) ? attachments.link(key) : null;
        if (link == null) {
            throw new CniException(
                    Code.UNKNOWN_CONTAINER,
                    "container %s has no %s on the network %s"
                            .formatted(call.container(), call.ifname(), call.network()),
                    "restart the container");
        }
        CniResult.check(call, link);
        String isolation = attachments.isolation(key);
        if (isolation != null) {
            throw new CniException(Code.CONTAINER, isolation, null);
        }
    }

    /// Throws if an `ADD` would fail.
    void status(CniCall call) throws CniException, IOException {
        CniOptions _ = options(call, Code.UNAVAILABLE);
        try {
            attachments.requireReady();
        } catch (RefusedException e) {
            throw new CniException(Code.UNAVAILABLE_AND_LIMITED, e.problem());
        }
        try {
            attachments.requireRoom();
        } catch (RefusedException e) {
            throw new CniException(Code.UNAVAILABLE, e.problem());
        }
    }

    /// Removes the containers of a network that its runtime does not list. Without a list it
    /// removes none.
    void collectGarbage(CniCall call) throws CniException, IOException {
        Set<String> known = known(call);
        for (String key : attachments.reserved().keySet()) {
            if (key.startsWith(prefix(call.network())) && !known.contains(key)) {
                LOG.log(
                        Level.INFO,
                        "detaching a container that its runtime no longer lists name={0}",
                        key);
                delete(key);
            }
        }
    }

    private static Set<String> known(CniCall call) throws CniException {
        JsonNode valid = call.configuration().path("cni.dev/valid-attachments");
        boolean isList = valid.isArray() || valid.isNull(); // null is how Go writes an empty list
        Set<String> known = new HashSet<>();
        for (JsonNode each : valid) {
            String container = each.path("containerID").stringValue("");
            String ifname = each.path("ifname").stringValue("");
            isList &= !container.isEmpty() && !ifname.isEmpty();
            known.add(prefix(call.network()) + container + "/" + ifname);
        }
        if (!isList) {
            throw new CniException(
                    Code.CONFIGURATION,
                    "cni.dev/valid-attachments is not a list of containerID and ifname: " + valid,
                    "the container runtime must list the attachments to keep");
        }
        return known;
    }
}
