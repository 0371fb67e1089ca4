// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import warren.agent.naming.discovery.Description;
import warren.agent.naming.discovery.EncodedDescription;
import warren.cluster.network.NetworkEntry.Definition;
import warren.cluster.network.NetworkTable;
import warren.control.Diagnosis;
import warren.net.IpPrefix;

/// Examples of the problems that this package reports.
public final class DockerSamples {
    private static final String MISSPELT = "Warren does not know the label \"warren.alow\"";

    private DockerSamples() {}

    public static List<Diagnosis> all() {
        IpPrefix subnet = IpPrefix.parse("10.100.192.0/24");
        List<Diagnosis> all =
                new ArrayList<>(
                        List.of(
                                DockerProblems.stopped(),
                                DockerProblems.stranded("db, web", null, false),
                                DockerProblems.stranded(
                                        "proxy", "proxy: this node is a worker", true),
                                DockerProblems.stranded(
                                        "db", "db: this cluster has no network back", false),
                                DockerProblems.unreachable(
                                        new IOException(
                                                "cannot connect to Docker at /run/dokcer.sock")),
                                DockerProblems.markerMissing(Path.of("/var/lib/warren/docker")),
                                DockerProblems.ruleInvalid("db", MISSPELT),
                                DockerProblems.labelUnused("db", MISSPELT),
                                DockerProblems.ruleOnSidecar("db", "vpn"),
                                DockerProblems.ruleOnNetwork("db", "shop"),
                                DockerProblems.labelsUnread("db", "timed out"),
                                DockerProblems.cannotUpdate(
                                        new IOException(
                                                "cannot inspect the Docker network: timed out")),
                                DockerProblems.cannotUpdate(DockerProblems.otherDriver("warren")),
                                DockerProblems.cannotCreate("back", "no space left on device"),
                                DockerProblems.cannotRemove(
                                        "back", "network back has active endpoints"),
                                DockerProblems.nameTaken("back"),
                                DockerProblems.subnetShared("back", "blue", subnet),
                                DockerProblems.disabled(
                                        new Definition("back", 2, 1, true), "front", subnet)));
        Stream.of("host", "bridge", "none", "container:db", "container:gone")
                .forEach(mode -> all.add(unattached(mode)));
        DockerContainer shared = container("web", "warren", "warren.share");
        var empty =
                new Description(
                        "ab".repeat(32),
                        false,
                        "web",
                        "nginx",
                        shared.labels().share(),
                        List.of(),
                        new TreeMap<>(),
                        List.of(),
                        0);
        Stream.of(
                        container("web", "warren", "warren.shared"),
                        shared.with(DescriptionState.read(null)),
                        shared,
                        shared.with(
                                DescriptionState.withoutConsent(ShareConsent.Result.SAME_AS_IMAGE)),
                        shared.with(
                                DescriptionState.withoutConsent(ShareConsent.Result.IMAGE_MISSING)),
                        shared.with(
                                new DescriptionState(
                                        true,
                                        null,
                                        List.of("Traefik.http.routers.web.middlewares"))),
                        shared.with(
                                DescriptionState.read(EncodedDescription.of(empty.encode()))
                                        .withMisspelt(List.of("treafik"))),
                        shared.with(DescriptionState.read(EncodedDescription.of(empty.encode()))))
                .flatMap(it -> LabelProblems.of(place(it), true, "host-a"))
                .forEach(all::add);
        all.add(mount("/docker.sock", "bridge", "front"));
        all.add(mount("", "bridge"));
        all.add(mount("-back", "bridge", "front"));
        all.add(mount("", "host", "warren", "front"));
        Stream.of("host", "bridge", "container:db")
                .forEach(mode -> all.add(mount("", mode, "front")));
        Stream.of("Front", "blue", "green", "shop_default", "missing")
                .forEach(name -> all.add(unknownNetwork(name)));
        return all;
    }

    /// The problem of the shared container `web`, which has this network mode.
    static Diagnosis unattached(String mode) {
        return LabelProblems.of(place(container("web", mode, "warren.share")), false, "host-a")
                .findFirst()
                .orElseThrow();
    }

    /// The problem of the container `proxy`, which has this network mode.
    ///
    /// @param suffix what follows `/run/warren/discovery` in the mounted path
    static @Nullable Diagnosis mount(String suffix, String mode, String... served) {
        var mounts =
                JsonMapper.shared()
                        .readTree("[{\"Source\":\"" + DiscoveryMount.PATH + suffix + "\"}]");
        return DiscoveryMount.parse(mounts)
                .problem(place(container("proxy", mode, "warren.share")), setting(served));
    }

    /// The cluster has `front`, and Docker has a bridge and manually created networks.
    static Diagnosis unknownNetwork(String name) {
        List<LocalNetwork> local =
                List.of(
                        new LocalNetwork("1", "green", 1, false, false, ""),
                        new LocalNetwork("2", "blue", 2, false, false, ""),
                        new LocalNetwork("3", "back", 3, true, false, ""),
                        new LocalNetwork("4", "shop_default", 0, false, false, ""));
        return setting(name).problems(local).getFirst();
    }

    private static DiscoverySetting setting(String... served) {
        NetworkTable table =
                NetworkTable.EMPTY.merge(List.of(new Definition("front", 1, 1, false)));
        return new DiscoverySetting("host-a", List.of(served), table);
    }

    private static RunningContainer place(DockerContainer container) {
        return RunningContainer.of(
                container.name(),
                container,
                Map.of("db", container("db", "bridge", "warren.share")));
    }

    private static DockerContainer container(String name, String mode, String label) {
        String json =
                """
        {"Name":"/%s","State":{"Running":true},"HostConfig":{"NetworkMode":"%s"},
         "Config":{"Labels":{"%s":"traefik"}}}""";
        return DockerContainer.parse(
                JsonMapper.shared().readTree(json.formatted(name, mode, label)));
    }
}
