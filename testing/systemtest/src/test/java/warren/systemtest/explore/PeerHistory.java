// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// What `warren peers` showed during a check. Nothing changes in the lab meanwhile, so a path or
/// state that keeps coming back is flapping. Pure.
final class PeerHistory {
    /// A second time can be one trial of a better path.
    private static final int FLAPPING = 3;

    private final Map<String, List<String>> paths = new TreeMap<>();
    private final Map<String, List<String>> states = new TreeMap<>();

    void addPath(String node, String peer, String path) {
        if (!path.equals("none")) {
            append(paths, node + " to " + peer, path);
        }
    }

    void addState(String node, String peer, String state) {
        if (!state.equals("suspect")) {
            append(states, node + " to " + peer, state);
        }
    }

    private static void append(Map<String, List<String>> all, String pair, String value) {
        List<String> values = all.computeIfAbsent(pair, _ -> new ArrayList<>());
        if (values.isEmpty() || !values.getLast().equals(value)) {
            values.add(value);
        }
    }

    List<Violation> verdict() {
        return Stream.concat(flapping("path", paths), flapping("state", states)).toList();
    }

    private static Stream<Violation> flapping(String what, Map<String, List<String>> all) {
        return all.entrySet().stream()
                .filter(
                        pair ->
                                pair.getValue().stream()
                                        .anyMatch(
                                                it ->
                                                        Collections.frequency(pair.getValue(), it)
                                                                >= FLAPPING))
                .map(
                        pair ->
                                new Violation(
                                        Violation.Rule.UNSTABLE,
                                        what,
                                        pair.getKey() + ": " + pair.getValue()));
    }

    @Override
    public String toString() {
        return "paths " + paths;
    }
}
