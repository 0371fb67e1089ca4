// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.container.DataSet;
import warren.agent.naming.discovery.Description;
import warren.agent.naming.discovery.EncodedDescription;
import warren.agent.naming.discovery.ShareLabel;
import warren.control.Diagnosis;
import warren.control.Placement;
import warren.control.text.NameList;
import warren.control.text.UserText;

/// Reports the labels of a container that do not have the intended effect.
final class LabelProblems {
    private static final int NAMES_SHOWN = 3;

    /// A value of `warren.share` that is safe to paste into a shell, although an image chose it.
    private static final Pattern PLAIN_VALUE = Pattern.compile("[\\w.,/=-]{1,200}");

    private LabelProblems() {}

    /// @param attached whether the container has an address on a Warren network
    /// @param node this node's name
    static Stream<Diagnosis> of(RunningContainer running, boolean attached, String node) {
        DockerContainer container = running.container();
        Stream<Diagnosis> unknown =
                Stream.of(unknownLabels(container), invalidReplica(container))
                        .filter(Objects::nonNull);
        if (!container.labels().isShared()) {
            return unknown;
        }
        Diagnosis sharing = consentProblem(container);
        if (sharing == null) {
            sharing = attached ? descriptionProblem(container, node) : unattached(running, node);
        }
        return Stream.concat(unknown, Stream.ofNullable(sharing));
    }

    private static @Nullable Diagnosis unknownLabels(DockerContainer container) {
        List<String> unknown = container.labels().unknown();
        if (unknown.isEmpty()) {
            return null;
        }
        return ProblemCode.UNKNOWN_LABEL
                .of(
                        "container %s has the label %s, which Warren ignores"
                                .formatted(container.name(), brief(unknown)))
                .because(
                        "Warren's container labels are warren.allow, warren.replica and "
                                + ShareLabel.NAME)
                .fix("correct or remove the label, and recreate " + container.name());
    }

    private static @Nullable Diagnosis invalidReplica(DockerContainer container) {
        return container.labels().replica() != ReplicaSetting.INVALID
                ? null
                : ProblemCode.UNKNOWN_LABEL
                        .of(
                                "the label %s of container %s is neither true nor false"
                                        .formatted(DataSet.OPTION, container.name()))
                        .because("Warren treats the container as keeping data of its own")
                        .fix("correct or remove the label, and recreate " + container.name());
    }

    private static Diagnosis unattached(RunningContainer running, String node) {
        String name = running.container().name();
        String owner = running.owner().name();
        Diagnosis problem = ProblemCode.SHARE_IGNORED.of("container " + name + " is not shared");
        if (running.kind() == Placement.Kind.HOST) {
            return problem.because(name + " uses the host's network, so it has no Warren address")
                    .fix(
                            "recreate %s on a network of the proxy, without `network_mode: host`"
                                    .formatted(owner))
                    .fix(
                            ("remove the label warren.share, set `serve = PORT` in agent.conf on %1$s and restart the agent,"
                                            + " so that a proxy on the network warren can use a fixed route to %1$s.warren.internal:PORT")
                                    .formatted(node));
        }
        if (running.isOrphaned()) {
            return problem.because(
                            owner + " is a sidecar whose main container has stopped or restarted")
                    .fix(
                            "once the main container runs, restart the sidecar on " + node,
                            "docker restart " + owner)
                    .fix("if the main container was replaced, recreate " + owner);
        }
        if (running.kind() == Placement.Kind.SIDECAR) {
            problem = problem.because(name + " is a sidecar of " + owner);
        }
        problem = problem.because(owner + " is on no Warren network");
        return running.hasNetworkingOff()
                ? problem.fix(
                        "recreate %s on a network of the proxy, without `network_mode: none`"
                                .formatted(owner))
                : problem.fix(
                        "on %s, connect %s to a network of the proxy".formatted(node, owner),
                        "docker network connect NETWORK " + owner);
    }

    private static @Nullable Diagnosis consentProblem(DockerContainer container) {
        String name = container.name();
        Diagnosis problem =
                ProblemCode.SHARE_UNCONFIRMED.of("container " + name + " is not shared");
        String confirmed = container.labels().share().confirmed().text();
        return switch (container.description().consent()) {
            case GIVEN -> null;
            case SAME_AS_IMAGE ->
                    problem.because(
                                    "its label warren.share has the same value as in its image, and an image may not share itself")
                            .fix(
                                    "to share it, recreate %s with the label `warren.share=%s`"
                                            .formatted(
                                                    name,
                                                    PLAIN_VALUE.matcher(confirmed).matches()
                                                            ? confirmed
                                                            : "PREFIX,confirmed"))
                            .fix(
                                    "otherwise, recreate %s with the label `warren.share=off`"
                                            .formatted(name));
            case IMAGE_MISSING ->
                    problem.because(
                                    "Docker cannot inspect its image, so the label warren.share may come from that image")
                            .fix("pull or build the image again, and recreate " + name);
        };
    }

    private static @Nullable Diagnosis descriptionProblem(DockerContainer container, String node) {
        String subject = "container " + container.name();
        if (!container.description().isRead()) {
            return ProblemCode.SHARE_UNCONFIRMED
                    .of(subject + " is not shared")
                    .because(
                            "Docker's inspection of the container or its image has failed, and the agent keeps trying")
                    .fix(
                            "read Docker's error in the agent's log on " + node,
                            "journalctl -u warren");
        }
        if (container.description().isTooLarge()) {
            return ProblemCode.SHARE_TOO_LARGE
                    .of(subject + " is not shared")
                    .because(
                            "its shared labels, variables and ports exceed %d KiB"
                                    .formatted(Description.MAX_BYTES >> 10))
                    .fix("shorten the shared labels and variables")
                    .fix("move settings into the proxy's own configuration");
        }
        List<String> missing = container.description().missing();
        if (!missing.isEmpty()) {
            return ProblemCode.SHARE_INCOMPLETE
                    .of(subject + " is not shared")
                    .because("warren.share does not select " + brief(missing))
                    .because(
                            "without that, a proxy could serve a more open route than on Docker's own socket")
                    .fix(
                            "if a label's first word has capitals, write `traefik` in lower case, and recreate "
                                    + container.name())
                    .fix(
                            "add those names or their prefix to warren.share, and recreate "
                                    + container.name());
        }
        List<String> misspelt = container.description().misspelt();
        if (!misspelt.isEmpty()) {
            return ProblemCode.SHARE_EMPTY
                    .of(subject + " shares nothing that starts with " + brief(misspelt))
                    .because("it has a label or variable with a similar name, which is not shared")
                    .fix(
                            "correct the spelling and case in warren.share, and recreate "
                                    + container.name());
        }
        ShareLabel share = container.labels().share();
        EncodedDescription description = container.description().encoded();
        if (description != null && sharesNothing(description.decode(), share)) {
            return ProblemCode.SHARE_EMPTY
                    .of(subject + " shares no label or variable")
                    .because("none of their names starts with " + brief(share.prefixes()))
                    .fix("list case-sensitive prefixes, as in `warren.share=traefik`")
                    .fix("if the container needs no labels, use `warren.share=warren`");
        }
        return null;
    }

    private static boolean sharesNothing(Description description, ShareLabel share) {
        return description.variables().isEmpty()
                && description.labels().keySet().stream().noneMatch(share.matcher());
    }

    private static String brief(List<String> names) {
        return UserText.shorten(NameList.of(names, NAMES_SHOWN));
    }
}
