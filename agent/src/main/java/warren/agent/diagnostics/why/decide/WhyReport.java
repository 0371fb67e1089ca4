// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.decide;

import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import warren.agent.base.problem.CheckResult;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.why.observe.Inspection;
import warren.control.Attempt;
import warren.control.CheckLine;
import warren.control.Diagnosis;
import warren.control.WhyResult;

/// The results for any number of connections, which add up to the answer of `warren why`. Pure.
///
/// @param notes see [WhyResult#notes]
/// @param causes the problems that explain the failures
/// @param others the other problems on the path
/// @param unrelated the remaining problems of the source's node
public record WhyReport(
        List<Attempt> attempts,
        List<String> evidence,
        List<String> notes,
        List<Diagnosis> causes,
        List<Diagnosis> others,
        List<Diagnosis> unrelated,
        List<CheckLine> steps) {
    /// Keeps a response within one datagram. Each failed replica still has its own attempt.
    private static final int MAX_PROBLEMS = 12;

    public static WhyReport of(WhyResult detail) {
        return new WhyReport(
                detail.attempts(),
                detail.evidence(),
                detail.attempts().size() == 1 ? detail.notes() : detail.evidence(),
                detail.causeList(),
                detail.others(),
                detail.unrelated(),
                detail.steps());
    }

    /// A failure that does not belong to a single attempt.
    public static WhyReport failure(Diagnosis cause) {
        return new WhyReport(
                List.of(), List.of(), List.of(), List.of(cause), List.of(), List.of(), List.of());
    }

    /// Problems that do not explain the verdict.
    public static WhyReport remarks(List<Diagnosis> problems) {
        return new WhyReport(
                List.of(), List.of(), List.of(), List.of(), problems, List.of(), List.of());
    }

    static WhyReport note(String sentence) {
        return notes(List.of(sentence));
    }

    /// Several attempts are shown as a table, which replaces the sentences about what each sent.
    public static WhyReport sum(List<WhyReport> parts) {
        List<Attempt> attempts = all(parts, WhyReport::attempts);
        return new WhyReport(
                attempts,
                all(parts, attempts.size() > 1 ? WhyReport::notes : WhyReport::evidence),
                all(parts, WhyReport::notes),
                all(parts, WhyReport::causes),
                all(parts, WhyReport::others),
                all(parts, WhyReport::unrelated),
                all(parts, WhyReport::steps));
    }

    /// Combines the results for a name that has addresses of both IP versions. Clients try both, so
    /// a replica is reached if one version works and the other fails to connect.
    ///
    /// @param ipv6 in the same order as `ipv4`
    public static List<WhyReport> ofBothVersions(List<WhyReport> ipv4, List<WhyReport> ipv6) {
        return IntStream.range(0, ipv4.size()).mapToObj(i -> ipv4.get(i).or(ipv6.get(i))).toList();
    }

    private WhyReport or(WhyReport ipv6) {
        if (isGood() == ipv6.isGood()) {
            return this;
        }
        if (ipv6.count(Attempt.Outcome.STALLS) > 0) {
            return sum(
                    List.of(
                            ipv6,
                            note(
                                    "IPv4 works, but a client that connects over IPv6 does not fall back")));
        }
        if (ipv6.isGood()) {
            return sum(List.of(ipv6, note("only the name's IPv6 address works"), remarks(causes)));
        }
        String consequence =
                ipv6.isClosedPort()
                        ? "the client must fall back to IPv4"
                        : "the client may hang before it falls back to IPv4";
        return sum(
                List.of(
                        this,
                        note("the name also has an IPv6 address, which fails, so " + consequence),
                        remarks(ipv6.causes)));
    }

    private static <T> List<T> all(List<WhyReport> parts, Function<WhyReport, List<T>> list) {
        return parts.stream().flatMap(it -> list.apply(it).stream()).distinct().toList();
    }

    /// Names the node that has found the problems, for a reader on another node.
    public WhyReport foundBy(String node) {
        UnaryOperator<Diagnosis> named = it -> it.node() == null ? it.on(node) : it;
        return new WhyReport(
                attempts,
                evidence,
                notes,
                causes.stream().map(named).toList(),
                others.stream().map(named).toList(),
                unrelated.stream().map(named).toList(),
                steps);
    }

    /// @param from the source as the user has named it
    /// @param to likewise the destination, with its port
    public WhyResult finish(String from, String to) {
        // A problem with the code of a cause may explain that cause.
        List<Diagnosis> similar =
                unrelated.stream()
                        .filter(
                                it ->
                                        causes.stream()
                                                .anyMatch(cause -> cause.code().equals(it.code())))
                        .toList();
        List<Diagnosis> related = union(union(causes, similar), others);
        List<Diagnosis> all = union(related, unrelated);
        boolean good = isGood();
        boolean predicted =
                attempts.stream()
                        .anyMatch(it -> it.predicted() && it.outcome() != Attempt.Outcome.UNKNOWN);
        String headline = (predicted ? "prediction: " : "") + headline(from, to, good);
        return new WhyResult(
                good,
                steps,
                headline,
                evidence,
                notes,
                attempts,
                all,
                causes.size(),
                related.size());
    }

    private static List<Diagnosis> union(List<Diagnosis> first, List<Diagnosis> second) {
        return Stream.concat(first.stream(), second.stream())
                .distinct()
                .limit(MAX_PROBLEMS)
                .toList();
    }

    private String headline(String from, String to, boolean good) {
        long connected = count(Attempt.Outcome.CONNECTED);
        if (good) {
            return from + " reaches " + to;
        }
        if (count(Attempt.Outcome.UNKNOWN) == attempts.size()) {
            return "cannot test whether " + from + " reaches " + to;
        }
        if (count(Attempt.Outcome.STALLS) == attempts.size()) {
            return from + " connects to " + to + ", but transfers hang";
        }
        if (connected == attempts.size() && ProblemCode.DNS_FAILED.isIn(causes)) {
            return from + " reaches " + to + " by address, but not by name";
        }
        if (connected == attempts.size() && ProblemCode.STABLE_ADDRESS_FAILED.isIn(causes)) {
            return from + " does not reach " + to;
        }
        if (connected + count(Attempt.Outcome.UNKNOWN) == attempts.size()) {
            return "cannot test every connection from " + from + " to " + to;
        }
        return connected == 0
                ? from + " does not reach " + to
                : "%s reaches %s on only %d of %d connections"
                        .formatted(from, to, connected, attempts.size());
    }

    public boolean isGood() {
        return causes.isEmpty()
                && !attempts.isEmpty()
                && count(Attempt.Outcome.CONNECTED) == attempts.size();
    }

    /// Whether the destination is reached, but has no server at that address and port.
    public boolean isClosedPort() {
        return count(Attempt.Outcome.NOTHING_LISTENS) + count(Attempt.Outcome.LOCALHOST_ONLY) > 0;
    }

    private long count(Attempt.Outcome outcome) {
        return attempts.stream().filter(it -> it.outcome() == outcome).count();
    }

    /// Takes this failed test of a node as the state of every path whose source is on that node.
    public Inspection asSilentSource() {
        return new Inspection(
                null,
                true,
                causes.getFirst(),
                List.of(),
                others,
                unrelated,
                steps.stream().map(it -> CheckResult.of(it, null)).toList());
    }

    public static WhyReport notes(List<String> sentences) {
        return new WhyReport(
                List.of(), sentences, sentences, List.of(), List.of(), List.of(), List.of());
    }
}
