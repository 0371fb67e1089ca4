// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.control.Attempt;
import warren.control.Diagnosis;
import warren.control.text.NameList;

/// Shortens the output of `warren why` for replicas that all have the same problem. Pure.
final class ReplicaProblems {
    private static final int NAMES_SHOWN = 5;

    /// A name or an IPv4 address.
    private static final Pattern WORD = Pattern.compile("[\\w-]+(\\.[\\w-]+)*");

    private record End(String name, String node) {
        String title() {
            return name.equals(node) ? name : name + " on " + node;
        }
    }

    private final List<End> ends;

    /// The words by which the problems of two replicas may differ.
    private final Set<String> names;

    ReplicaProblems(List<Attempt> attempts) {
        ends =
                attempts.stream()
                        .flatMap(
                                it ->
                                        Stream.of(
                                                new End(it.source(), it.sourceNode()),
                                                new End(it.target(), it.node())))
                        .distinct()
                        .toList();
        names =
                attempts.stream()
                        .flatMap(
                                it ->
                                        Stream.of(
                                                it.source(),
                                                it.sourceNode(),
                                                it.target(),
                                                it.node(),
                                                it.address()))
                        .collect(Collectors.toSet());
    }

    /// Of the problems that differ only in their replica, keeps the first and names the others.
    List<Diagnosis> merge(List<Diagnosis> problems) {
        Map<String, List<Diagnosis>> groups = new LinkedHashMap<>();
        problems.forEach(
                it -> groups.computeIfAbsent(withoutNames(it), _ -> new ArrayList<>()).add(it));
        return groups.values().stream().flatMap(it -> mergeGroup(it).stream()).toList();
    }

    private String withoutNames(Diagnosis problem) {
        return problem.code()
                + WORD.matcher(problem.on(null).line())
                        .replaceAll(
                                it ->
                                        names.contains(it.group())
                                                ? "*"
                                                : Matcher.quoteReplacement(it.group()));
    }

    private List<Diagnosis> mergeGroup(List<Diagnosis> group) {
        List<End> first = endsOf(group.getFirst());
        List<List<End>> others =
                group.stream()
                        .skip(1)
                        .map(it -> endsOf(it).stream().filter(end -> !first.contains(end)).toList())
                        .toList();
        if (others.isEmpty() || others.contains(List.of())) {
            return group;
        }
        List<String> titles =
                others.stream().flatMap(List::stream).map(End::title).distinct().toList();
        return List.of(
                group.getFirst()
                        .because("the same applies to " + NameList.of(titles, NAMES_SHOWN)));
    }

    /// The ends that a problem mentions. Replicas with one name differ by their node.
    private List<End> endsOf(Diagnosis problem) {
        Set<String> words =
                WORD.matcher(problem.headline() + " " + problem.line())
                        .results()
                        .map(MatchResult::group)
                        .collect(Collectors.toSet());
        return ends.stream()
                .filter(it -> words.contains(it.name))
                .filter(
                        it ->
                                words.contains(it.node)
                                        || ends.stream()
                                                        .filter(end -> end.name.equals(it.name))
                                                        .count()
                                                == 1)
                .toList();
    }
}
