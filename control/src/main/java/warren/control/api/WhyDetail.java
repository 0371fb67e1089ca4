// SPDX-License-Identifier: Apache-2.0
package warren.control.api;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.control.Explanation;
import warren.control.Message;
import warren.control.json.Inline;
import warren.control.text.Printable;

/// The response to `warren why`.
///
/// @param headline the verdict without its cause and remedies; null from older agents
/// @param evidence what was tried, one sentence each
/// @param notes the part of `evidence` that a table of several attempts does not replace
/// @param attempts one for each destination; empty from older agents
/// @param diagnoses the findings of `explanation` in their parts, in the same order
/// @param causes how many of the first diagnoses explain the verdict; null from older agents
/// @param related how many of the first diagnoses concern the path, including the causes
public record WhyDetail(
        @Inline Explanation explanation,
        @Nullable String headline,
        List<String> evidence,
        List<String> notes,
        List<Attempt> attempts,
        List<Diagnosis> diagnoses,
        @Nullable Integer causes,
        @Nullable Integer related)
        implements Message {
    public WhyDetail {
        headline = headline == null ? null : Printable.of(headline);
        evidence = evidence.stream().map(Printable::of).toList();
        notes = notes.stream().map(Printable::of).toList();
        attempts = List.copyOf(attempts);
        diagnoses = Diagnosis.orConvert(diagnoses, explanation.findings());
    }

    /// The problems that explain the verdict. An older agent lists its cause first.
    public List<Diagnosis> causeList() {
        int count = Objects.requireNonNullElse(causes, explanation.good() ? 0 : 1);
        return diagnoses.subList(0, Math.clamp(count, 0, diagnoses.size()));
    }

    /// The problems on the path that do not explain the verdict.
    public List<Diagnosis> others() {
        return diagnoses.subList(causeList().size(), diagnoses.size() - unrelated().size());
    }

    /// The remaining problems of the source's node.
    public List<Diagnosis> unrelated() {
        int size = diagnoses.size();
        return diagnoses.subList(
                Math.clamp(Objects.requireNonNullElse(related, size), causeList().size(), size),
                size);
    }
}
