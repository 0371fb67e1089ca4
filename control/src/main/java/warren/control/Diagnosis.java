// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.control.text.Printable;
import warren.control.text.UserText;

/// A problem in the parts that a report shows: what is wrong, how Warren knows, and what to do.
/// Checks return it, and a [ProblemException] carries it. Immutable.
///
/// @param code identifies the kind of problem, and is stable across releases; [#NO_CODE] for
///     a problem that only a single request has
/// @param summary one short sentence with the user's own names, without a full stop
/// @param evidence the observations behind the summary, one sentence each
/// @param remedies the most likely fix first
/// @param node the name of the node that has the problem; null for the node that reports it
public record Diagnosis(
        String code,
        String summary,
        List<String> evidence,
        List<Remedy> remedies,
        @Nullable String node)
        implements Message {
    public static final String NO_CODE = "";

    /// Limits the lists, which may come from another node.
    private static final int MAX_ITEMS = 10;

    public Diagnosis {
        code = Printable.of(code);
        // A summary may repeat the user's input, however long that is.
        summary = Printable.of(UserText.shorten(summary));
        evidence =
                evidence.stream()
                        .limit(MAX_ITEMS)
                        .map(UserText::shorten)
                        .map(Printable::of)
                        .toList();
        remedies = remedies.stream().limit(MAX_ITEMS).toList();
        node = node == null ? null : Printable.of(node);
    }

    /// Continue with [#because] and [#fix].
    public static Diagnosis of(String code, String summary) {
        return new Diagnosis(code, summary, List.of(), List.of(), null);
    }

    /// A problem that has no code.
    public static Diagnosis of(String summary) {
        return of(NO_CODE, summary);
    }

    /// The problem that a failure carries, or else its message.
    public static Diagnosis of(IOException failure) {
        return failure instanceof ProblemException known
                ? known.problem()
                : of(
                        Objects.requireNonNullElse(
                                failure.getMessage(), failure.getClass().getSimpleName()));
    }

    public static List<Finding> findings(List<Diagnosis> diagnoses) {
        return diagnoses.stream().map(Diagnosis::finding).toList();
    }

    /// Appends a line of evidence.
    public Diagnosis because(String observation) {
        return new Diagnosis(code, summary, append(evidence, observation), remedies, node);
    }

    /// Appends a remedy.
    public Diagnosis fix(Remedy remedy) {
        return new Diagnosis(code, summary, evidence, append(remedies, remedy), node);
    }

    /// Appends a remedy if the facts leave it possible.
    public Diagnosis fix(boolean possible, Remedy remedy) {
        return possible ? fix(remedy) : this;
    }

    public Diagnosis fix(String text) {
        return fix(Remedy.of(text));
    }

    public Diagnosis fix(String text, String command) {
        return fix(Remedy.of(text, command));
    }

    /// Gives the last remedy a command that is [Remedy#automatic].
    public Diagnosis withCommand(String command) {
        List<Remedy> all = new ArrayList<>(remedies);
        all.add(new Remedy(all.removeLast().text(), command, true));
        return new Diagnosis(code, summary, evidence, all, node);
    }

    public Diagnosis withSummary(String text) {
        return new Diagnosis(code, text, evidence, remedies, node);
    }

    public Diagnosis withRemedies(List<Remedy> others) {
        return new Diagnosis(code, summary, evidence, others, node);
    }

    /// Makes `failure` the first evidence of this problem. If the failure has remedies of its own,
    /// they replace the more general remedies of this problem.
    public Diagnosis causedBy(IOException failure) {
        Diagnosis cause = of(failure);
        List<String> all = new ArrayList<>(List.of(cause.summary));
        all.addAll(cause.evidence);
        all.addAll(evidence);
        all.remove(summary);
        return new Diagnosis(
                code, summary, all, cause.remedies.isEmpty() ? remedies : cause.remedies, node);
    }

    /// The problem that `failure` carries if it has a code, or else this problem [#causedBy] it.
    public Diagnosis unlessKnown(IOException failure) {
        Diagnosis cause = of(failure);
        return cause.code.equals(NO_CODE) ? causedBy(failure) : cause;
    }

    /// The exception with which the API refuses a request because of this problem.
    public RefusedException refusal() {
        return new RefusedException(this, false);
    }

    public Diagnosis on(@Nullable String name) {
        return new Diagnosis(code, summary, evidence, remedies, name);
    }

    private static <T> List<T> append(List<T> list, T last) {
        return Stream.concat(list.stream(), Stream.of(last)).toList();
    }

    /// The summary, after the name of its node.
    public String headline() {
        return node == null ? summary : "on " + node + ", " + summary;
    }

    /// The summary and the evidence in one line.
    public String cause() {
        return evidence.isEmpty() ? summary : summary + " (" + String.join("; ", evidence) + ")";
    }

    /// All remedies in one line.
    public String remedy() {
        return Remedy.join(remedies);
    }

    /// A finding's line ends with its command, so the remedy with that command comes last.
    public Finding finding() {
        List<Remedy> ordered = new ArrayList<>(remedies);
        Remedy repair = remedies.stream().filter(Remedy::automatic).findFirst().orElse(null);
        if (repair != null) {
            ordered.remove(repair);
            ordered.add(Remedy.of(repair.text()));
        }
        return new Finding(
                code,
                cause(),
                Remedy.join(ordered),
                repair == null ? null : repair.command(),
                node);
    }

    /// The whole problem in one line, as for a log.
    public String line() {
        return remedies.isEmpty() ? withSummary(headline()).cause() : finding().line();
    }
}
