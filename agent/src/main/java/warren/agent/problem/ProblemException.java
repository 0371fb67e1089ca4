// SPDX-License-Identifier: Apache-2.0
package warren.agent.problem;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.control.api.Diagnosis;
import warren.control.api.Remedy;

/// A failure whose cause and remedy are known.
public final class ProblemException extends IOException {
    private static final long serialVersionUID = 1;

    private final transient Diagnosis finding;

    public ProblemException(Diagnosis finding, @Nullable Throwable cause) {
        super(finding.line(), cause);
        this.finding = finding;
    }

    Diagnosis finding() {
        return finding;
    }

    /// The finding that `failure` carries, or else `effect` with the failure as its evidence.
    public static Diagnosis finding(IOException failure, Diagnosis effect) {
        return failure instanceof ProblemException known ? known.finding : explain(effect, failure);
    }

    /// The finding that `failure` carries; null if it carries none.
    public static @Nullable Diagnosis carriedBy(IOException failure) {
        return failure instanceof ProblemException known ? known.finding : null;
    }

    /// Makes `failure` the first evidence of its `effect`. If the failure has remedies of its own,
    /// they replace the more general remedies of the effect.
    public static Diagnosis explain(Diagnosis effect, IOException failure) {
        List<String> evidence = new ArrayList<>();
        List<Remedy> remedies = effect.remedies();
        switch (failure) {
            case ProblemException known -> {
                evidence.add(known.finding.summary());
                evidence.addAll(known.finding.evidence());
                remedies = known.finding.remedies();
            }
            case SaveException unsaved -> {
                evidence.add(unsaved.observation());
                remedies = List.of(Remedy.of(SaveException.REMEDY));
            }
            default -> evidence.add(String.valueOf(failure.getMessage()));
        }
        evidence.addAll(effect.evidence());
        evidence.remove(effect.summary());
        return new Diagnosis(effect.code(), effect.summary(), evidence, remedies, effect.node());
    }
}
