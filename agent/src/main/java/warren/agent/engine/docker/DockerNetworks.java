// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import warren.agent.membership.member.NetworkReplica;
import warren.cluster.node.ClusterDescriptor;
import warren.control.Diagnosis;
import warren.control.RefusedException;

/// Creates and removes Warren's networks in Docker. Called under [DockerEngine]'s lock, while the
/// driver is being served.
final class DockerNetworks {
    private static final String NAME = DockerEngine.NAME;
    private static final String NETWORK = "/networks/" + NAME;

    private final DockerApi docker;
    private final ClusterDescriptor cluster;
    private final NetworkReplica replica;
    private final NamedDockerNetworks named;
    private volatile Map<String, Diagnosis> problems = Map.of();
    private volatile List<LocalNetwork> lastSeen = List.of();

    DockerNetworks(DockerApi docker, ClusterDescriptor cluster, NetworkReplica replica) {
        this.docker = docker;
        this.cluster = cluster;
        this.replica = replica;
        this.named = new NamedDockerNetworks(docker, cluster.network());
    }

    /// The problems of the last [#reconcile], by network name. May be called from any thread.
    Map<String, Diagnosis> problems() {
        return problems;
    }

    /// The networks that the last [#reconcile] found in Docker. May be called from any thread.
    List<LocalNetwork> lastSeen() {
        return lastSeen;
    }

    /// Docker's networks, of all drivers. May be called from any thread.
    List<LocalNetwork> list() throws IOException {
        return named.list();
    }

    /// Creates the default network and the named networks, and removes obsolete networks. A named
    /// network that Docker refuses is only recorded in [#problems].
    void reconcile() throws IOException {
        Map<String, Diagnosis> found = new TreeMap<>();
        try {
            NamedDockerNetworks.Outcome outcome = named.reconcile(replica.table());
            found.putAll(outcome.problems());
            lastSeen = outcome.kept();
            replica.reserve(outcome.reserved());
            reconcileDefault();
        } catch (DockerUnreachableException e) {
            throw e; // the watch reports that Docker is down
        } catch (IOException e) {
            found.put(NAME, DockerProblems.cannotUpdate(e));
            throw e;
        } finally {
            problems = Collections.unmodifiableMap(found);
        }
    }

    /// Like [#reconcile], but throws on any problem, so that the Docker loop tries again.
    void reconcileOrFail() throws IOException {
        reconcile();
        if (!problems.isEmpty()) {
            throw new IOException(
                    String.join("; ", problems.values().stream().map(Diagnosis::line).toList()));
        }
    }

    private void reconcileDefault() throws IOException {
        DockerApi.Response present = network();
        if (present.isSuccess() && !subnet(present).equals(cluster.network().toString())) {
            remove(NAME); // left over from another cluster
            present = network();
        }
        if (!present.isSuccess()) {
            create();
        }
    }

    /// Removes all of Warren's networks. Removes nothing if any of them is in use.
    void removeAll() throws IOException {
        Set<String> ours = ids();
        for (String network : ours) {
            requireUnused(network);
        }
        for (String network : ours) {
            remove(network);
        }
        replica.reserve(0);
    }

    /// The IDs of Warren's networks in Docker.
    Set<String> ids() throws IOException {
        return new LinkedHashSet<>(docker.warrenNetworks().values());
    }

    /// Inspects the default network. The status is 404 if it does not exist.
    private DockerApi.Response network() throws IOException {
        DockerApi.Response response = docker.get(NETWORK);
        if (!response.isSuccess() && response.status() != 404) {
            throw new IOException("cannot inspect the Docker network: " + response.message());
        }
        if (response.isSuccess() && !response.body().path("Driver").stringValue("").equals(NAME)) {
            throw DockerProblems.otherDriver(NAME);
        }
        return response;
    }

    private static String subnet(DockerApi.Response network) {
        return network.body().at("/IPAM/Config/0/Subnet").stringValue("");
    }

    /// Specifies a subnet, because Docker accepts `--ip` only on networks with a configured subnet.
    private void create() throws IOException {
        String request =
                """
                {"Name":"%1$s","CheckDuplicate":true,"Driver":"%1$s","IPAM":{"Driver":"%1$s","Config":[{"Subnet":"%2$s"}]}}"""
                        .formatted(NAME, cluster.network());
        DockerApi.Response created = docker.request("POST", "/networks/create", request);
        if (!created.isSuccess()) {
            throw new IOException("cannot create the Docker network: " + created.message());
        }
    }

    private void requireUnused(String network) throws IOException {
        JsonNode all = docker.get("/networks/" + network).body();
        List<String> users =
                all.path("Containers")
                        .valueStream()
                        .map(container -> container.path("Name").stringValue("?"))
                        .toList();
        if (!users.isEmpty()) {
            throw cannotRemove(
                    all.path("Name").stringValue("") + " has " + String.join(", ", users));
        }
    }

    private static RefusedException cannotRemove(String why) {
        return RefusedException.of(
                "cannot remove a Docker network: " + why,
                "stop the containers on it, or disconnect them");
    }

    private void remove(String network) throws IOException {
        DockerApi.Response removed = docker.request("DELETE", "/networks/" + network, "");
        if (!removed.isSuccess()) {
            throw cannotRemove(removed.message());
        }
    }
}
