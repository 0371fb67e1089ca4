// SPDX-License-Identifier: Apache-2.0
package warren.agent.node.setup;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.NodeSettings;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.map.EndpointInput;
import warren.cluster.node.HostPort;
import warren.control.Diagnosis;
import warren.control.InitRequest;
import warren.control.JoinRequest;
import warren.control.RefusedException;
import warren.control.Remedy;
import warren.net.IpPrefix;

/// Checks the options of an `init` or `join` that is repeated on a member. They take effect only on
/// a new node, so they must match what this node has.
public record SameSettings(NodeCore core, BooleanSupplier overlapAllowed) {
    public void require(InitRequest request) throws RefusedException {
        require(request.name(), request.endpoints(), request.allowOverlap());
        String wanted = request.network();
        IpPrefix range = core.cluster().network().prefix();
        if (wanted != null && !NodeMaker.network(wanted).prefix().equals(range)) {
            throw refused(
                    "a cluster with the range " + range + ", which cannot be changed",
                    "omit --network",
                    "to create another cluster, run `warren leave` first");
        }
    }

    public void require(JoinRequest request) throws RefusedException {
        require(request.name(), request.endpoints(), request.allowOverlap());
    }

    private void require(@Nullable String name, List<String> endpointTexts, boolean allowOverlap)
            throws RefusedException {
        NodeSettings saved = core.settings().current();
        if (name != null && !name.equalsIgnoreCase(saved.name())) {
            throw refused(
                    "as " + saved.name() + ", and a node cannot be renamed",
                    "omit --name",
                    "to use another name, run `warren leave` and join again");
        }
        List<HostPort> endpoints = EndpointInput.parse(endpointTexts, core.config().tunnelPort());
        if (!endpoints.isEmpty() && !spellings(endpoints).equals(spellings(saved.endpoints()))) {
            throw refused(
                    "with other endpoints",
                    "omit --endpoint, and change them with `warren endpoint --set`");
        }
        if (allowOverlap && !overlapAllowed.getAsBoolean()) {
            throw refused(
                    "without --allow-overlap",
                    "omit it, set `allow-overlap = on` in agent.conf and restart the agent");
        }
    }

    /// Host names are case-insensitive too.
    private static Set<String> spellings(List<HostPort> endpoints) {
        return endpoints.stream()
                .map(it -> it.toString().toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }

    /// @param forgetAfter null without `--ephemeral`
    void requireTimeout(@Nullable Duration forgetAfter) throws RefusedException {
        Duration saved = core.settings().current().forgetAfter();
        if (forgetAfter != null && !forgetAfter.equals(saved)) {
            throw refused(
                    saved == null
                            ? "as a permanent node"
                            : "with --forget-after " + saved.toSeconds() + "s",
                    "omit --ephemeral and --forget-after",
                    "to change them, run `warren leave` and join again");
        }
    }

    private static RefusedException refused(String how, String... fixes) {
        List<Remedy> remedies = Stream.of(fixes).map(Remedy::of).toList();
        return Diagnosis.of("this node has already joined " + how).withRemedies(remedies).refusal();
    }
}
