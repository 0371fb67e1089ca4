// SPDX-License-Identifier: Apache-2.0
package warren.bench.cluster;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// `./dev bench cluster`. Exit status 0: every bound is met; 1: a bound is not met, or could not be
/// measured; 2: usage.
final class ClusterBenchmark {
    private static final int HOUR = 3600;
    private static final int TEN_MINUTES = 600;

    /// Larger clusters are measured with one short run.
    private static final int MANY = 2000;

    private final ClusterOptions options;
    private final PrintStream err;
    private final List<Cell> cells = new ArrayList<>();

    private ClusterBenchmark(ClusterOptions options, PrintStream err) {
        this.options = options;
        this.err = err;
    }

    public static void main(String[] words) {
        System.exit(run(List.of(words), System.out, System.err));
    }

    private static int run(List<String> words, PrintStream out, PrintStream err) {
        if (words.contains("--help") || words.contains("-h")) {
            out.print(ClusterOptions.USAGE);
            return 0;
        }
        try {
            ClusterOptions options = ClusterOptions.parse(words);
            return new ClusterBenchmark(options, err).run(out) ? 0 : 1;
        } catch (IllegalArgumentException e) {
            err.println(e.getMessage());
            err.print(ClusterOptions.USAGE);
            return 2;
        } catch (IOException | IllegalStateException e) {
            err.println("bench cluster: " + e.getMessage());
            return 1;
        }
    }

    private boolean run(PrintStream out) throws IOException {
        for (int size : options.sizes()) {
            measure(size);
        }
        out.print(text());
        if (options.json() != null) {
            Files.writeString(options.json(), json());
        }
        return cells.stream().allMatch(cell -> !cell.verdict().equals("MISSED"));
    }

    private void measure(int size) {
        worst(Row.JOIN, size, Scenario::oneJoins);
        worst(Row.RESTART, size, Scenario::allRestart);
        worst(Row.CRASH, size, Scenario::oneCrashes);
        worst(Row.HEAL, size, Scenario::partitionHeals);
        if (options.wants(Row.IDLE)) {
            Scenario.Idle idle = new Scenario(size, options.seed()).idle(120);
            add(new Cell(Row.IDLE, size, 1, idle.bytes()));
            add(new Cell(Row.HANDSHAKES, size, 1, idle.handshakes()));
            add(new Cell(Row.FORMULA, size, 1, Scenario.handshakesComputed(size)));
            add(new Cell(Row.CPU, size, 1, idle.cpuMillis()));
        }
        if (options.wants(Row.NAME)) {
            Scenario.Names names = new Scenario(size, options.seed()).names(20);
            add(new Cell(Row.NAME, size, 1, names.one()));
            add(new Cell(Row.NEWCOMER, size, 1, names.all()));
            add(new Cell(Row.NAMED, size, 1, names.idle()));
        }
        if (options.wants(Row.DEATHS)) {
            int seconds = options.quick() || size > MANY ? TEN_MINUTES : HOUR;
            long deaths = new Scenario(size, options.seed()).falseDeaths(seconds);
            add(new Cell(Row.DEATHS, size, 1, deaths));
        }
    }

    /// Measures the worst result of several seeds, or of one seed if the cluster is large.
    private void worst(Row row, int size, ToDoubleFunction<Scenario> scenario) {
        if (!options.wants(row)) {
            return;
        }
        int runs = options.quick() || size > MANY ? 1 : size > 200 ? 3 : 10;
        double worst = 0;
        for (int i = 0; i < runs && worst >= 0; i++) {
            double value = scenario.applyAsDouble(new Scenario(size, options.seed() + i));
            worst = value < 0 ? value : Math.max(worst, value);
        }
        add(new Cell(row, size, runs, worst));
    }

    private void add(Cell cell) {
        cells.add(cell);
        err.printf(
                Locale.ROOT,
                "%d nodes: %s: %s %s%n",
                cell.size(),
                cell.row().title(),
                cell.text(),
                cell.row().unit());
    }

    private String text() {
        StringBuilder text = new StringBuilder();
        text.append(
                        "Simulated clusters, virtual time, 1 to 21 ms of delay, WireGuard-like tunnels.\n")
                .append("Figures (bound) from seed ")
                .append(options.seed())
                .append(
                        options.quick()
                                ? ", one seed each; false deaths in ten minutes.\n"
                                : ", the worst of 10 seeds up to 200 nodes, 3 up to 1000, 1"
                                        + " above;\nfalse deaths in an hour, above 2000 nodes in"
                                        + " ten minutes.\n")
                .append("The joiner does the whole join exchange and verifies all records.")
                .append(" Above 200 nodes the others\nverify none, datagrams have no MAC, and")
                .append(" joins for recovery take no time.\n")
                .append("Computed handshakes: ring peers / 120 s / 2, and one in four syncs of")
                .append(" 10 s with a node off the ring.\n\n");
        text.append(String.format(Locale.ROOT, "%-48s", ""));
        options.sizes().forEach(size -> text.append(String.format(Locale.ROOT, "%18d", size)));
        text.append('\n');
        for (Row row : Row.values()) {
            if (options.wants(row)) {
                String title = row.title() + (row.unit().isEmpty() ? "" : ", " + row.unit());
                text.append(String.format(Locale.ROOT, "%-48s", title));
                for (int size : options.sizes()) {
                    text.append(String.format(Locale.ROOT, "%18s", cell(row, size)));
                }
                text.append('\n');
            }
        }
        return text.toString();
    }

    private String cell(Row row, int size) {
        for (Cell cell : cells) {
            if (cell.row() == row && cell.size() == size) {
                return cell.text();
            }
        }
        return "";
    }

    private String json() {
        JsonMapper mapper = JsonMapper.shared();
        ObjectNode root = mapper.createObjectNode();
        root.put("seed", options.seed());
        root.put("quick", options.quick());
        ArrayNode array = root.putArray("cells");
        for (Cell cell : cells) {
            ObjectNode node = array.addObject();
            node.put("row", cell.row().name().toLowerCase(Locale.ROOT));
            node.put("size", cell.size());
            node.put("runs", cell.runs());
            node.put("value", cell.value());
            node.put("unit", cell.row().unit());
            double must = cell.row().must(cell.size());
            if (!Double.isInfinite(must)) {
                node.put("below", must);
                node.put("met", cell.isMet());
            }
        }
        return mapper.writerWithDefaultPrettyPrinter().writeValueAsString(root) + "\n";
    }
}
