// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.cluster.network.NetworkEntry.Definition;
import warren.control.Diagnosis;
import warren.control.RefusedException;
import warren.control.WorkerRights;
import warren.net.IpPrefix;

/// The texts of problems with Docker's daemon, its networks and its containers' access rules.
final class DockerProblems {
    private static final String ENABLE = "warren docker enable";

    private DockerProblems() {}

    static Diagnosis stopped() {
        return ProblemCode.DOCKER_DOWN
                .of("Docker is enabled on this node, but is not running")
                .fix("start Docker", "systemctl start docker");
    }

    static Diagnosis unreachable(IOException failure) {
        return ProblemCode.DOCKER_DOWN
                .of("Docker is running, but the agent cannot use its API")
                .because(Diagnosis.of(failure).summary())
                .because(
                        "new Docker containers get no names in DNS, and accept no connections unless they have the option warren.allow")
                .fix(
                        "if Docker uses another socket, set `docker-socket` in agent.conf and restart the agent")
                .fix("check on this host whether Docker responds", "docker info");
    }

    static Diagnosis markerMissing(Path marker) {
        return ProblemCode.STATE_MISSING
                .of(marker + " is missing")
                .because(
                        "Docker containers are attached, but the agent starts Docker's driver only if that file exists")
                .fix("enable Docker again")
                .withCommand(ENABLE);
    }

    static Diagnosis ruleInvalid(String container, String reason) {
        return ProblemCode.RULE_INVALID
                .of("container " + container + " accepts no connections")
                .because(reason)
                .fix("correct that mistake, and recreate " + container)
                .fix(
                        "if a wrong label comes from the image, set the network option warren.allow, which overrides labels");
    }

    static Diagnosis ruleOnSidecar(String sidecar, String owner) {
        return ruleIgnored(owner)
                .because(
                        "its sidecar "
                                + sidecar
                                + " has a label for an access rule, but no address of its own")
                .fix("give the rule to " + owner + ", and recreate both containers");
    }

    static Diagnosis ruleOnNetwork(String container, String network) {
        return ruleIgnored(container)
                .because(
                        "its network "
                                + network
                                + " has the label warren.allow or a similar one, but Warren reads rules only from containers")
                .fix("recreate " + container + " with the rule in its own label warren.allow")
                .fix("if no rule was meant, create " + network + " again without the label");
    }

    static Diagnosis closedEarlier(String container) {
        return ruleIgnored(container)
                .because(
                        "the agent has closed the container since its start, for example because of a sidecar's label")
                .fix("restart " + container);
    }

    private static Diagnosis ruleIgnored(String container) {
        return ProblemCode.RULE_IGNORED.of("container " + container + " accepts no connections");
    }

    static Diagnosis labelUnused(String container, String reason) {
        return ProblemCode.UNKNOWN_LABEL
                .of("container " + container + " has a wrong label")
                .because(reason)
                .because(
                        "the label would close the container on a Warren network without the option warren.allow")
                .fix("correct or remove the label, and recreate " + container);
    }

    static Diagnosis labelsUnread(String container, String failure) {
        return ProblemCode.RULE_UNKNOWN
                .of("cannot check whether container " + container + " has the label warren.allow")
                .because("the inspection failed: " + failure)
                .fix(
                        "check on this host that Docker responds, and the agent retries automatically",
                        "docker ps");
    }

    static Diagnosis cannotUpdate(IOException failure) {
        Diagnosis reason = Diagnosis.of(failure);
        Diagnosis problem =
                ProblemCode.DOCKER_NETWORK_FAILED
                        .of("cannot update Warren's networks in Docker")
                        .because(reason.summary());
        return reason.remedies().isEmpty()
                ? problem.fix("correct that error, and enable Docker again", ENABLE)
                : problem.withRemedies(reason.remedies());
    }

    static RefusedException otherDriver(String network) {
        return Diagnosis.of("another driver already has a Docker network named " + network)
                .fix("remove that network", "docker network rm " + network)
                .refusal();
    }

    static Diagnosis cannotCreate(String network, String reply) {
        return ProblemCode.DOCKER_NETWORK_FAILED
                .of("cannot create the Docker network " + network)
                .because("Docker replied: " + reply)
                .fix("correct that error, and the agent retries automatically");
    }

    static Diagnosis cannotRemove(String network, String reply) {
        return ProblemCode.DOCKER_NETWORK_FAILED
                .of("cannot remove the obsolete Docker network " + network)
                .because("Docker replied: " + reply)
                .fix("stop or disconnect the containers on " + network);
    }

    static Diagnosis nameTaken(String network) {
        return ProblemCode.NETWORK_CONFLICT
                .of("Docker has a different network named " + network)
                .fix("remove Docker's network, so that the agent can create the cluster's")
                .withCommand("docker network rm " + network);
    }

    static Diagnosis subnetShared(String network, String inDocker, IpPrefix subnet) {
        return ProblemCode.NETWORK_CONFLICT
                .of(
                        "network %s is not isolated from the Docker network %s"
                                .formatted(network, inDocker))
                .because("both networks use " + subnet)
                .fix("remove " + inDocker + " from Docker")
                .fix(
                        "remove " + network + " from the cluster, on an admin",
                        "warren network remove " + network);
    }

    static Diagnosis disabled(Definition network, String owner, IpPrefix subnet) {
        String name = network.name();
        return ProblemCode.NETWORK_CONFLICT
                .of("network %s is disabled because %s got %s first".formatted(name, owner, subnet))
                .because(
                        "the containers on "
                                + name
                                + " are disconnected, so that they cannot reach those on "
                                + owner)
                .fix(
                        "stop the containers on "
                                + name
                                + ", and create the network again on an admin",
                        "warren network remove %1$s && warren network create %2$s%1$s"
                                .formatted(name, network.internal() ? "--internal " : ""));
    }

    /// @param failure why the last attempt to connect one of them has failed; null if there was
    ///     none
    static Diagnosis stranded(String containers, @Nullable String failure, boolean isWorker) {
        Diagnosis problem =
                ProblemCode.CONTAINER_STRANDED.of(
                        "Docker containers have lost their Warren network: " + containers);
        return failure == null
                ? problem.because("this node has left a cluster since they were connected")
                        .fix(
                                "connect them again, with their aliases and access rules",
                                "warren docker enable")
                : problem.because(failure)
                        .fix(
                                (isWorker
                                                ? "if this worker may not use the network, "
                                                        + WorkerRights.howToChange(
                                                                "the worker", "`--network NAME`")
                                                        + ". Otherwise create the missing network on an admin, or"
                                                : "create the missing network, or")
                                        + " recreate or remove the container, and then run this",
                                "warren docker enable");
    }
}
