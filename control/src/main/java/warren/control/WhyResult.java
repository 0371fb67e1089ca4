// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import warren.control.text.Printable;

/// The response to `warren why`.
///
/// @param headline the verdict without its cause and remedies
/// @param evidence what was tried, one sentence each
/// @param notes the part of `evidence` that a table of several attempts does not replace
/// @param attempts one for each destination
/// @param causes how many of the first diagnoses explain the verdict
/// @param related how many of the first diagnoses concern the path, including the causes
public record WhyResult(
        boolean good,
        List<CheckLine> steps,
        String headline,
        List<String> evidence,
        List<String> notes,
        List<Attempt> attempts,
        List<Diagnosis> diagnoses,
        int causes,
        int related)
        implements Explanation {
    public WhyResult {
        steps = CheckLine.truncated(steps);
        headline = Printable.of(headline);
        evidence = evidence.stream().map(Printable::of).toList();
        notes = notes.stream().map(Printable::of).toList();
        attempts = List.copyOf(attempts);
        diagnoses = CheckLine.truncated(diagnoses);
        causes = Math.clamp(causes, 0, diagnoses.size());
        related = Math.clamp(related, causes, diagnoses.size());
    }

    @Derived(1)
    @Override
    public String verdict() {
        if (causes > 0) {
            return headline + ": " + diagnoses.getFirst().line();
        }
        return evidence.isEmpty() ? headline : headline + " (" + String.join("; ", evidence) + ")";
    }

    @Derived(3)
    @Override
    public List<Finding> findings() {
        return Diagnosis.findings(diagnoses);
    }

    /// The problems that explain the verdict.
    public List<Diagnosis> causeList() {
        return diagnoses.subList(0, causes);
    }

    /// The problems on the path that do not explain the verdict.
    public List<Diagnosis> others() {
        return diagnoses.subList(causes, related);
    }

    /// The remaining problems of the source's node.
    public List<Diagnosis> unrelated() {
        return diagnoses.subList(related, diagnoses.size());
    }
}
