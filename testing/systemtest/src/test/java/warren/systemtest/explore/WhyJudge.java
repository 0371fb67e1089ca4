// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import warren.control.Attempt;
import warren.control.WhyRequest;
import warren.lab.LabException;

/// Compares the verdict of `why` with real traffic, for every ordered pair and every [Port]. A
/// verdict is wrong if it describes neither the traffic just before nor the traffic just after.
final class WhyJudge {
    /// The calls in progress on one node about each node. A failing call mostly waits.
    private static final int PARALLEL_CALLS = 10;

    /// Under `heavy-loss`, one TCP handshake in six passes. A batch of ten takes 1.5 s.
    ///
    /// The path also has gaps in which nothing passes. After a change of the endpoint, WireGuard
    /// repeats its handshake every 5 s, and loses 70% of them. So half of the gaps outlast five
    /// batches, and one in 600 outlasts this limit.
    private static final int PROBES_UNDER_LOSS = 600;

    private static final int PROBES_AT_ONCE = 10;

    /// One call of `why`, on `node`.
    ///
    /// @param flows one for each row that the answer must have
    private record Call(String node, String target, Port port, List<Flow> flows) {
        WhyRequest request() {
            return new WhyRequest(flows.getFirst().from().name(), port.on(target));
        }

        @Override
        public String toString() {
            return "why %s %s on %s"
                    .formatted(flows.getFirst().from().name(), port.on(target), node);
        }
    }

    private final World world;
    private final Probes probes;
    private final Exemptions exemptions;
    private final Verdicts verdicts;
    private final Map<List<String>, Semaphore> slots = new ConcurrentHashMap<>();
    private final AtomicInteger compared = new AtomicInteger();

    WhyJudge(World world, Probes probes, Exemptions exemptions) {
        this.world = world;
        this.probes = probes;
        this.exemptions = exemptions;
        verdicts = new Verdicts(world);
    }

    List<Violation> run() {
        List<Call> calls = new ArrayList<>();
        List<Workload> ends =
                world.workloads().stream().filter(it -> !world.isRemoved(it)).toList();
        for (Workload from : ends) {
            ends.stream()
                    .filter(to -> !to.equals(from))
                    .forEach(to -> calls.addAll(calls(from, to.name(), List.of(to))));
            ends.stream()
                    .map(Workload::service)
                    .filter(service -> !service.isEmpty())
                    .distinct()
                    .forEach(
                            service -> calls.addAll(calls(from, service, world.replicas(service))));
        }
        return inParallel(calls, this::judgeInTurn).stream().flatMap(List::stream).toList();
    }

    /// The number of rows that were compared with traffic.
    int compared() {
        return compared.get();
    }

    private List<Call> calls(Workload from, String name, List<Workload> targets) {
        List<Flow> flows = targets.stream().map(to -> new Flow(from, to)).toList();
        return Stream.of(Port.values())
                .filter(
                        port ->
                                port != Port.EXCLUDED
                                        || targets.stream().anyMatch(Workload::limitsPorts))
                .flatMap(
                        port ->
                                nodeToAsk(from.node(), port)
                                        .map(node -> new Call(node, name, port, flows))
                                        .stream())
                .toList();
    }

    /// The source's own node, if its agent runs.
    /// Without a fault, another node is asked about the open port.
    private Optional<String> nodeToAsk(String source, Port port) {
        Optional<String> own =
                Optional.of(source).filter(it -> world.agentRuns(it) && !world.isEvicted(it));
        Optional<String> other =
                world.nodes().stream()
                        .map(Node::name)
                        .filter(it -> !it.equals(source) && verdicts.agentsTalk(it, source))
                        .findFirst();
        return port == Port.OPEN && world.isFaultless() ? other.or(() -> own) : own.or(() -> other);
    }

    private List<Violation> judgeInTurn(Call call) {
        // A fixed order prevents a deadlock.
        List<Semaphore> needed =
                call.flows.stream()
                        .flatMap(
                                flow ->
                                        flow.nodes().stream()
                                                .filter(
                                                        it ->
                                                                flow.nodes().size() == 1
                                                                        || !it.equals(call.node)))
                        .distinct()
                        .sorted()
                        .map(
                                node ->
                                        slots.computeIfAbsent(
                                                List.of(call.node, node),
                                                _ -> new Semaphore(PARALLEL_CALLS)))
                        .toList();
        needed.forEach(Semaphore::acquireUninterruptibly);
        try {
            return judge(call);
        } catch (LabException e) {
            return List.of(wrong("no-answer", e.getMessage()));
        } finally {
            needed.forEach(Semaphore::release);
        }
    }

    private List<Violation> judge(Call call) {
        call.flows.forEach(flow -> probes.awaitTurn(flow.from().node()));
        List<Observation> before = inParallel(call.flows, flow -> probes.send(flow, call.port));
        Probes.Answer answer = probes.why(call.node, call.request());
        List<Violation> found = new ArrayList<>();
        List<Attempt> unmatched = new ArrayList<>(answer.rows());
        for (int i = 0; i < before.size(); i++) {
            Flow flow = call.flows.get(i);
            Optional<Attempt> row = unmatched.stream().filter(it -> isAbout(it, flow)).findFirst();
            row.ifPresent(unmatched::remove);
            found.addAll(
                    row.isPresent()
                            ? judgeRow(call, flow, before.get(i), row.get(), answer)
                            : judgeMissingRow(call, flow, before.get(i), answer));
        }
        // A node that is out of reach cannot announce that a replica is gone.
        if (unmatched.stream()
                .anyMatch(
                        it ->
                                !world.exists(it.node())
                                        || verdicts.agentsTalk(call.node, it.node()))) {
            found.add(wrong("extra-row", call + " lists " + unmatched));
        }
        boolean connected =
                answer.rows().stream().allMatch(it -> it.outcome() == Attempt.Outcome.CONNECTED);
        if (!answer.rows().isEmpty() && answer.good() != connected) {
            found.add(wrong("summary", call + " contradicts its rows: " + answer));
        }
        return found;
    }

    private boolean isAbout(Attempt row, Flow flow) {
        return row.node().equals(flow.to().node())
                && (!flow.sharesNetwork() || row.address().equals(probes.address(flow)));
    }

    /// A node may lack the names on a node that it does not reach, and is then asked by address.
    private List<Violation> judgeMissingRow(
            Call call, Flow flow, Observation before, Probes.Answer answer) {
        String host = flow.to().node();
        if (!verdicts.agentsTalk(call.node, host)) {
            String address = probes.address(flow);
            if (!call.target.equals(address)) {
                return judge(new Call(call.node, address, call.port, List.of(flow)));
            }
            boolean forgotten =
                    world.isEvicted(host) || new Expiry(world).mayHaveExpired(call.node, host);
            if (forgotten && !answer.good() && before != Observation.TRANSFERRED) {
                return List.of();
            }
        }
        return List.of(
                wrong(
                        "missing-row",
                        "%s was %s, but %s omits it: %s".formatted(flow, before, call, answer)));
    }

    private List<Violation> judgeRow(
            Call call, Flow flow, Observation before, Attempt row, Probes.Answer answer) {
        compared.incrementAndGet();
        // An agent need not attempt a connection that cannot start, as between isolated networks.
        boolean mislabelled =
                verdicts.canEnter(flow.from())
                        ? row.predicted() && row.outcome() == Attempt.Outcome.CONNECTED
                        : !row.predicted();
        if (mislabelled) {
            return List.of(wrong("predicted", call + " says " + row));
        }
        Predicate<Observation> agrees =
                seen -> verdicts.describing(flow, call.port, seen).contains(row.outcome());
        if (agrees.test(before)) {
            return List.of();
        }
        Set<Observation> after = sendAgain(flow, call.port, agrees);
        if (after.stream().anyMatch(agrees)) {
            return List.of();
        }
        Optional<Exemption> exemption = verdicts.exemption(flow, call.port, before, row.outcome());
        if (exemption.isPresent()) {
            exemptions.add(exemption.get(), flow);
            return List.of();
        }
        return List.of(
                wrong(
                        Labels.of(before) + "-but-" + Labels.of(row.outcome()),
                        "%s was %s and then %s, but %s says %s: %s"
                                .formatted(flow, before, after, call, row, answer.text())));
    }

    private Set<Observation> sendAgain(Flow flow, Port port, Predicate<Observation> wanted) {
        if (world.faults().stream().noneMatch(it -> it.injects(FaultKind.HEAVY_LOSS))) {
            return Set.of(probes.send(flow, port));
        }
        Set<Observation> seen = EnumSet.noneOf(Observation.class);
        List<Flow> batch = Collections.nCopies(PROBES_AT_ONCE, flow);
        for (int sent = 0;
                sent < PROBES_UNDER_LOSS && seen.stream().noneMatch(wanted);
                sent += batch.size()) {
            seen.addAll(inParallel(batch, it -> probes.send(it, port)));
        }
        return seen;
    }

    private static <T, R> List<R> inParallel(List<T> inputs, Function<T, R> work) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<CompletableFuture<R>> results =
                    inputs.stream()
                            .map(it -> CompletableFuture.supplyAsync(() -> work.apply(it), threads))
                            .toList();
            return results.stream().map(CompletableFuture::join).toList();
        }
    }

    private static Violation wrong(String detail, String text) {
        return new Violation(Violation.Rule.WRONG_VERDICT, detail, text);
    }
}
