// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.File;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.control.Durations;

/// The parsed arguments of a command. Immutable after parsing.
///
/// Options may appear anywhere, as `--name VALUE` or `--name=VALUE`. After `--` every argument is
/// an operand. A single `-` is always an operand.
final class Arguments {
    private final Subcommand subcommand;
    private final Map<String, List<String>> options = new HashMap<>();
    private final List<String> operands = new ArrayList<>();

    private Arguments(Subcommand subcommand) {
        this.subcommand = subcommand;
    }

    /// Error messages never repeat an operand, since a user may have typed a secret there.
    static Arguments parse(Subcommand subcommand, List<String> arguments) throws UsageException {
        Arguments parsed = new Arguments(subcommand);
        boolean onlyOperands = false;
        for (int at = 0; at < arguments.size(); at++) {
            String word = arguments.get(at);
            if (onlyOperands || word.equals("-") || !word.startsWith("-")) {
                parsed.operands.add(word);
            } else if (word.equals("--")) {
                onlyOperands = true;
            } else {
                at += parsed.addOption(word, arguments.subList(at + 1, arguments.size()));
            }
        }
        parsed.check();
        return parsed;
    }

    boolean has(Option option) {
        return options.containsKey(option.name());
    }

    /// The option's value; null if it was not given.
    @Nullable String value(Option option) {
        List<String> values = values(option);
        return values.isEmpty() ? null : values.getFirst();
    }

    List<String> values(Option option) {
        return options.getOrDefault(option.name(), List.of());
    }

    /// A whole number within bounds, or `otherwise` if the option was not given.
    int number(Option option, int otherwise, int min, int max) throws UsageException {
        String text = value(option);
        if (text == null) {
            return otherwise;
        }
        if (text.matches("[0-9]{1,9}")) {
            int number = Integer.parseInt(text);
            if (number >= min && number <= max) {
                return number;
            }
        }
        throw new UsageException(
                option.synopsis() + " must be a number from " + min + " to " + max);
    }

    /// A duration from one second to `max` whole days, or `otherwise` if the option was not given.
    Duration duration(Option option, Duration otherwise, Duration max) throws UsageException {
        String text = value(option);
        if (text == null) {
            return otherwise;
        }
        try {
            Duration duration = Durations.parse(text);
            if (duration.isPositive() && duration.compareTo(max) <= 0) {
                return duration;
            }
        } catch (IllegalArgumentException _) {
            // Reported below, without repeating the argument.
        }
        throw new UsageException(
                option.name()
                        + " must be a duration from 1s to "
                        + max.toDays()
                        + "d, such as 15m or 2h");
    }

    List<String> operands() {
        return List.copyOf(operands);
    }

    String operand(int index) {
        return operands.get(index);
    }

    /// An operand that only some actions of the command need.
    String requiredOperand(int index, String name) throws UsageException {
        if (index >= operands.size()) {
            throw new UsageException("missing " + name);
        }
        return operands.get(index);
    }

    /// Refuses more operands, or other options, than an action of the command takes.
    ///
    /// @param count of the operands, including the action
    void requireOnly(int count, Option... allowed) throws UsageException {
        if (operands.size() > count) {
            throw new UsageException("too many arguments for " + operand(0) + expansionHint());
        }
        for (Option option : subcommand.options()) {
            if (has(option) && !List.of(allowed).contains(option)) {
                throw new UsageException(operand(0) + " does not take " + option.name());
            }
        }
    }

    @Nullable String optionalOperand(int index) {
        return index < operands.size() ? operands.get(index) : null;
    }

    /// Parses one option.
    ///
    /// @return how many of the following arguments it consumed
    private int addOption(String word, List<String> following) throws UsageException {
        int equals = word.indexOf('=');
        String name = equals < 0 ? word : word.substring(0, equals);
        Option option = subcommand.option(name);
        if (option == null) {
            throw new UsageException("unknown option " + name);
        }
        List<String> values = options.computeIfAbsent(name, _ -> new ArrayList<>());
        if (option.value() == null) {
            if (equals >= 0) {
                throw new UsageException(name + " takes no value");
            }
            return 0;
        }
        if (!values.isEmpty() && !option.repeatable()) {
            throw new UsageException(name + " may be given only once");
        }
        if (equals >= 0) {
            values.add(word.substring(equals + 1));
            return 0;
        }
        if (following.isEmpty()) {
            throw new UsageException(name + " needs a value: " + option.synopsis());
        }
        values.add(following.getFirst());
        return 1;
    }

    private void check() throws UsageException {
        List<String> required =
                subcommand.operands().stream().filter(operand -> !operand.startsWith("[")).toList();
        if (operands.size() < required.size()) {
            throw new UsageException("missing " + required.get(operands.size()));
        }
        boolean repeatable =
                subcommand.operands().stream().anyMatch(operand -> operand.contains("..."));
        if (!repeatable && operands.size() > subcommand.operands().size()) {
            throw new UsageException(
                    "too many arguments: "
                            + subcommand.name()
                            + " takes "
                            + subcommand.operands().size()
                            + expansionHint());
        }
        for (Option option : subcommand.options()) {
            if (option.required() && !has(option)) {
                throw new UsageException("missing " + option.synopsis());
            }
        }
    }

    private String expansionHint() {
        return operands.stream().filter(it -> new File(it).exists()).count() > 1
                ? "; if you typed *, put it in quotes, because the shell replaces it with file names"
                : "";
    }
}
