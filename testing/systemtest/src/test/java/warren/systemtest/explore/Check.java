// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import warren.control.PeerStatus;
import warren.lab.AgentCalls;

/// One `check` step: sends traffic between all pairs until each has a verdict, and then judges the
/// agents' reports while the traffic continues. [WhyJudge] runs last, with traffic of its own.
final class Check {
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

    private final Testbed testbed;
    private final World world;
    private final Deadlines deadlines;
    private final Policy policy;
    private final Map<Flow, Timeline> timelines = new LinkedHashMap<>();
    private final PeerHistory peers = new PeerHistory();
    private final MemberJudge members;
    private final Exemptions exemptions;

    /// When `status` was last judged, for each node and each of its dead ephemeral peers.
    private final Map<List<String>, Integer> statusTimes = new HashMap<>();

    private final List<Violation> violations = new CopyOnWriteArrayList<>();
    private final long start = System.nanoTime();
    private volatile boolean finished;

    Check(Testbed testbed, World world, Step step, int slack) {
        this.testbed = testbed;
        this.world = world;
        deadlines = new Deadlines(world, slack);
        policy = new Policy(world);
        exemptions = new Exemptions(world);
        members = new MemberJudge(world, deadlines, step.options().containsKey("until"));
        int watch = Integer.parseInt(step.option("watch", "8"));
        for (Flow pair : world.pairs()) {
            Flow first = step.option("first", "older").equals("older") ? pair : pair.reversed();
            Stream.of(first, first.reversed())
                    .filter(policy::allows)
                    .findFirst()
                    .ifPresent(
                            flow ->
                                    timelines.put(
                                            flow,
                                            new Timeline(
                                                    new Connectivity(world).supports(flow),
                                                    deadlines.traffic(flow),
                                                    watch,
                                                    deadlines.horizon(flow))));
        }
    }

    /// @param known whether the scenario has already failed in the same way
    List<Violation> run(Consumer<String> journal, Predicate<Violation> known, Tally tally) {
        List<CompletableFuture<Void>> senders = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                timelines.forEach(
                        (flow, timeline) ->
                                senders.add(
                                        CompletableFuture.runAsync(
                                                () -> send(flow, timeline), threads)));
                watch(senders);
                policy.forbidden()
                        .forEach(
                                flow ->
                                        senders.add(
                                                CompletableFuture.runAsync(
                                                        () -> tryForbidden(flow), threads)));
                judgeReports(known);
            } finally {
                finished = true;
            }
        }
        senders.forEach(CompletableFuture::join);
        timelines.forEach((flow, timeline) -> journal.accept("  " + flow + ": " + timeline));
        journal.accept("  " + peers);
        journal.accept("  " + members);
        judgeWhy(journal, tally);
        journal.accept("  exceptions " + exemptions.list().stream().map(Labels::of).toList());
        tally.addCheck(timelines.size(), exemptions);
        return Stream.of(
                        timelines.values().stream().flatMap(it -> it.verdict().stream()).toList(),
                        peers.verdict(),
                        members.verdict(),
                        violations)
                .flatMap(List::stream)
                .toList();
    }

    /// The direction changes only after a success. Otherwise traffic from one side could open the
    /// path for the other, and hide that the other side cannot.
    private void send(Flow first, Timeline timeline) {
        Flow flow = first;
        while (!finished) {
            Timeline.Attempt attempt = new Timeline.Attempt(flow, seconds(), attempt(flow));
            timeline.add(attempt);
            if (attempt.result() == Timeline.Result.PASSED && policy.allows(flow.reversed())) {
                flow = flow.reversed();
            }
            Pause.of(INTERVAL);
        }
    }

    private Timeline.Result attempt(Flow flow) {
        Application from = testbed.application(flow.from());
        Application to = testbed.application(flow.to());
        if (!from.transfersTo(to)) {
            return Timeline.Result.TRANSFER_FAILED;
        }
        return !world.agentRuns(flow.from().node()) || from.resolves(to)
                ? Timeline.Result.PASSED
                : Timeline.Result.LOOKUP_FAILED;
    }

    private void tryForbidden(Flow flow) {
        Application target = testbed.application(flow.to());
        // A removed device's address may have a new owner.
        if (!world.isRemoved(flow.to()) && testbed.application(flow.from()).connectsTo(target)) {
            violations.add(new Violation(Violation.Rule.FORBIDDEN, "tcp", flow + " connected"));
        }
    }

    /// A sender ends early only by an exception, which [#run] throws.
    private void watch(List<CompletableFuture<Void>> senders) {
        List<Timeline> open = new ArrayList<>(timelines.values());
        while (senders.stream().noneMatch(Future::isDone)) {
            int round = seconds();
            members.observers().forEach(this::observe);
            Pause.of(Duration.ofSeconds(1));
            open.removeIf(it -> it.isComplete() && it.verdict().isPresent());
            if (open.stream().allMatch(Timeline::isComplete) && members.isComplete(round)) {
                return;
            }
        }
    }

    private void observe(String node) {
        List<PeerStatus> listed = testbed.node(node).ask(AgentCalls::peers);
        members.addPeers(node, listed.stream().map(PeerStatus::name).toList(), seconds());
        notePeers(node, listed);
        listed.stream()
                .filter(peer -> peer.state().equals("dead") && world.exists(peer.name()))
                .map(PeerStatus::name)
                .filter(new Expiry(world)::isAbsent)
                .forEach(peer -> noteStatus(node, peer));
    }

    private void noteStatus(String node, String deadPeer) {
        Integer last = statusTimes.get(List.of(node, deadPeer));
        if (last == null || seconds() - last >= REPORT_INTERVAL.toSeconds()) {
            members.addStatus(node, deadPeer, new AgentReports(testbed).status(node));
            statusTimes.put(List.of(node, deadPeer), seconds());
        }
    }

    private void notePeers(String node, List<PeerStatus> listed) {
        for (PeerStatus peer : listed) {
            if (!world.exists(peer.name())) {
                continue;
            }
            boolean connected = new Connectivity(world).connects(node, peer.name());
            if (connected) {
                peers.addPath(node, peer.name(), peer.path());
            }
            // Under heavy loss, a peer really does come and go.
            if (connected
                    || world.faults().stream().noneMatch(it -> it.injects(FaultKind.HEAVY_LOSS))) {
                peers.addState(node, peer.name(), peer.state());
            }
        }
    }

    /// Reports may lag behind, so only a round that begins after their deadline can fail.
    private void judgeReports(Predicate<Violation> known) {
        while (true) {
            boolean due = seconds() >= deadlines.reports();
            List<Timeline.Attempt> traffic =
                    timelines.values().stream().flatMap(it -> it.settled().stream()).toList();
            List<Violation> found =
                    ReportJudge.judge(world, new AgentReports(testbed), traffic, exemptions)
                            .stream()
                            .filter(known.negate())
                            .toList();
            if (found.isEmpty() || due) {
                // Where traffic fails against the model, a reported problem may well be true.
                boolean asModelled =
                        timelines.values().stream().allMatch(it -> it.verdict().isEmpty());
                found.stream()
                        .filter(it -> asModelled || it.rule() != Violation.Rule.FALSE_BLAME)
                        .forEach(violations::add);
                return;
            }
            Pause.of(REPORT_INTERVAL);
        }
    }

    private void judgeWhy(Consumer<String> journal, Tally tally) {
        WhyJudge judge = new WhyJudge(world, new AgentProbes(testbed), exemptions);
        violations.addAll(judge.run());
        journal.accept("  compared " + judge.compared() + " verdicts of why");
        tally.addVerdicts(judge.compared());
    }

    private int seconds() {
        return (int) Duration.ofNanos(System.nanoTime() - start).toSeconds();
    }
}
