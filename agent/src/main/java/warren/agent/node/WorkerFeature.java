// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import warren.agent.machine.device.Device;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.invitation.Invitations;
import warren.agent.naming.access.NetworkChoice;
import warren.agent.naming.names.Names;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.Capability;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.WorkerLimits;
import warren.control.Diagnosis;
import warren.control.InviteRequest;
import warren.control.NewInvitation;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.control.WorkerInviteRequest;
import warren.control.WorkerRights;
import warren.control.text.NameList;

/// Implements `warren invite --worker`. Thread-safe.
record WorkerFeature(NodeCore core, Invitations invitations, NetworkChoice choice)
        implements Feature {
    @Override
    public void register(Registry registry) {
        registry.addRoute(Routes.CREATE_WORKER_INVITATION, this::invite);
    }

    private NewInvitation invite(WorkerInviteRequest request) throws IOException {
        requireUpgradedMembers();
        return invitations.create(
                new InviteRequest(request.ttlSeconds(), request.uses()),
                request.dial(),
                limits(request.rights()));
    }

    /// An older node would never know the worker.
    private void requireUpgradedMembers() throws RefusedException {
        List<String> older =
                core.gossip().view().listed().stream()
                        .filter(it -> !it.record().supports(Capability.WORKERS))
                        .map(it -> it.record().name())
                        .sorted()
                        .toList();
        if (!older.isEmpty()) {
            throw Diagnosis.of("cannot invite a worker, because some nodes run an older version")
                    .fix("upgrade Warren on " + NameList.of(older, 5))
                    .fix("if a node is gone for good, run `warren forget NAME`")
                    .refusal();
        }
    }

    private WorkerLimits limits(WorkerRights rights) throws IOException {
        var _ = core.gossip().networks().awaitTable();
        NetworkTable table = core.gossip().networks().table();
        Map<Integer, Integer> networks = new HashMap<>();
        if (rights.networks().isEmpty()) {
            networks.put(0, WorkerLimits.UNNAMED);
        }
        for (String name : rights.networks()) {
            int subnet = choice.parse(name).number();
            NetworkEntry.Definition named = table.owner(subnet);
            networks.put(
                    subnet, named == null ? WorkerLimits.UNNAMED : WorkerLimits.hash(named.name()));
        }
        Set<String> names = new HashSet<>();
        for (String name : rights.names()) {
            names.add(name(name, "--names"));
        }
        String devices = rights.devices() == null ? null : gateway(rights.devices());
        try {
            return new WorkerLimits(
                    core.cluster().network(), networks, names, rights.share(), devices);
        } catch (IllegalArgumentException e) {
            throw RefusedException.of(
                    String.valueOf(e.getMessage()),
                    "shorten that list to what the worker needs to share with other nodes");
        }
    }

    private static String name(String text, String option) throws RefusedException {
        String name = NamedAddress.ofTitle(text.strip());
        if (!NamedAddress.isName(name) || name.endsWith(".invalid")) {
            throw RefusedException.of(
                    "invalid name in " + option,
                    "write whole names, such as proxy or web-1; there are no wildcards");
        }
        return name;
    }

    /// In a rule, `web.backend` also means the container `web` on the network `backend`, and in
    /// DNS, `web.all` means all its replicas.
    private String gateway(String text) throws RefusedException {
        String name = name(text, "--devices");
        if (!Device.isName(name)
                || Set.of(Names.COMMON_NETWORK, "all", "nearest", "vip").contains(name)
                || core.gossip().networks().table().definitions().stream()
                        .anyMatch(it -> it.name().equalsIgnoreCase(name))
                || choice.names().hasProject(name)) {
            throw RefusedException.of(
                    "the names of devices cannot end with ." + name,
                    "give --devices a word of letters, digits and hyphens that no network or Compose project has");
        }
        return name;
    }
}
