// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import warren.agent.machine.container.Share;

/// The parameter `filters` of Docker's API, such as `{"label":["a=b"]}` or
/// `{"label":{"a=b":true}}`.
/// A filter that is not supported throws [BadRequestException], because ignoring it would select
/// more than the client wants.
record QueryFilters(Map<String, List<String>> values) {
    private static final int MAX_VALUES = 32;
    private static final Set<String> STATUSES =
            Set.of("created", "restarting", "running", "removing", "paused", "exited", "dead");
    private static final Set<String> HEALTH =
            Set.of("starting", "healthy", "unhealthy", ListedContainer.NO_CHECK);

    static QueryFilters parse(String json) {
        JsonNode tree;
        try {
            tree = JsonMapper.shared().readTree(json);
        } catch (JacksonException _) {
            throw malformed();
        }
        if (!tree.isObject() && !tree.isMissingNode() && !tree.isNull()) {
            throw malformed();
        }
        Map<String, List<String>> values = new TreeMap<>();
        tree.forEachEntry((name, value) -> values.put(name, strings(value)));
        values.values().removeIf(List::isEmpty);
        return new QueryFilters(values);
    }

    private static List<String> strings(JsonNode value) {
        if (value.size() > MAX_VALUES) {
            throw new BadRequestException("a filter can have at most " + MAX_VALUES + " values");
        }
        if (value.isArray() && value.valueStream().allMatch(JsonNode::isString)) {
            return value.valueStream().map(JsonNode::stringValue).toList();
        }
        if (value.isObject() && value.valueStream().allMatch(it -> it.booleanValue(false))) {
            return List.copyOf(value.propertyNames());
        }
        throw malformed();
    }

    private static BadRequestException malformed() {
        return new BadRequestException(
                "invalid filters: expected JSON such as {\"label\":[\"a=b\"]}");
    }

    /// A container must have all the labels, and match any one value of each other filter.
    Predicate<ListedContainer> containers() {
        return all(QueryFilters::containerFilter);
    }

    private static Predicate<ListedContainer> containerFilter(String name, List<String> wanted) {
        return switch (name) {
            case "label" -> it -> hasLabels(it.labels(it.description().decode()), wanted);
            case "status" -> oneOf(name, wanted, STATUSES, ListedContainer::state);
            case "health" -> oneOf(name, wanted, HEALTH, ListedContainer::health);
            case "name" -> named(wanted, it -> it.description().decode().name());
            case "network" -> it -> isOnNetwork(it, wanted);
            default -> throw unsupported(name, "label, status, health, name and network");
        };
    }

    Predicate<Listing.Event> events() {
        return all(
                (name, wanted) ->
                        switch (name) {
                            case "type" -> _ -> wanted.contains("container");
                            case "event" ->
                                    it ->
                                            wanted.contains(it.action())
                                                    || wanted.contains(
                                                            it.action().split(":", 2)[0]);
                            case "scope" -> _ -> true;
                            default -> throw unsupported(name, "type and event");
                        });
    }

    Predicate<String> networks() {
        return all(
                (name, wanted) -> {
                    if (!name.equals("name")) {
                        throw unsupported(name, "name");
                    }
                    return named(wanted, it -> it);
                });
    }

    private <T> Predicate<T> all(BiFunction<String, List<String>, Predicate<T>> filter) {
        return values.entrySet().stream()
                .map(it -> filter.apply(it.getKey(), it.getValue()))
                .reduce(_ -> true, Predicate::and);
    }

    private static BadRequestException unsupported(String name, String supported) {
        return new BadRequestException(
                "unsupported filter '" + name + "'; Warren supports " + supported);
    }

    private static <T> Predicate<T> oneOf(
            String name, List<String> wanted, Set<String> valid, Function<T, String> actual) {
        if (!valid.containsAll(wanted)) {
            throw new BadRequestException(
                    "invalid filter '"
                            + name
                            + "'; expected "
                            + String.join(", ", new TreeSet<>(valid)));
        }
        return it -> wanted.contains(actual.apply(it));
    }

    private static <T> Predicate<T> named(List<String> wanted, Function<T, String> nameOf) {
        List<NamePattern> patterns = wanted.stream().map(NamePattern::parse).toList();
        return it -> {
            String name = nameOf.apply(it);
            return patterns.stream().anyMatch(pattern -> pattern.matches(name));
        };
    }

    private static boolean hasLabels(Map<String, String> labels, List<String> wanted) {
        return wanted.stream()
                .map(it -> it.split("=", 2))
                .allMatch(
                        it ->
                                it.length == 1
                                        ? labels.containsKey(it[0])
                                        : it[1].equals(labels.get(it[0])));
    }

    private static boolean isOnNetwork(ListedContainer container, List<String> references) {
        return container.addresses().stream().anyMatch(it -> isNetwork(it.network(), references));
    }

    /// Whether one of the references is the network's name, or its full or short ID.
    static boolean isNetwork(String name, List<String> references) {
        return references.stream()
                .anyMatch(
                        it ->
                                it.equals(name)
                                        || (it.length() >= Share.ID_LENGTH
                                                && ServedNetworks.id(name).startsWith(it)));
    }
}
