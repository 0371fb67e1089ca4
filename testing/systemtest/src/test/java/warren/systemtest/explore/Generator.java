// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/// Turns a seed into a scenario: a cluster, and then two episodes of faults and operations. Pure.
/// It draws steps at random and keeps those that [Preconditions] permits.
final class Generator {
    private static final List<String> NODES = List.of("alder", "birch", "cedar", "hazel");
    private static final int EPISODES = 2;
    private static final int DRAWS = 100;

    private final SplittableRandom random;
    private World world = new World(Release.CURRENT, List.of());
    private int names;

    private Generator(long seed) {
        random = new SplittableRandom(seed);
    }

    /// For the last release, the same scenario without CNI containers.
    static List<Step> scenario(long seed, Release tested) {
        Generator generator = new Generator(seed);
        generator.cluster();
        for (int i = 0; i < EPISODES; i++) {
            if (generator.world.hasEphemeralNodes() && generator.chance(60)) {
                generator.expiryEpisode();
            } else {
                generator.episode();
            }
        }
        List<Step> steps = generator.world.history();
        return tested.equals(Release.CURRENT)
                ? steps
                : Preconditions.prune(tested, steps.stream().map(Generator::adapt).toList());
    }

    private static Step adapt(Step step) {
        return step.without("release").without("also").without("service");
    }

    private void cluster() {
        offer("node alder public" + sometimes(65, " websocket=443"));
        boolean trustedLan = chance(25);
        List<String> joining = NODES.subList(1, chance(35) ? 4 : 3);
        String older = chance(25) ? pick(joining) : "";
        List<String> current = joining.stream().filter(name -> !name.equals(older)).toList();
        String ephemeral = chance(35) ? pick(current) : "";
        for (String name : joining) {
            boolean expires =
                    name.equals(ephemeral)
                            || (!ephemeral.isEmpty() && current.contains(name) && chance(35));
            // 10 s is below the shortest timeout, so it must act like 30 s.
            String timeout = expires ? " forget-after=" + pick("10", "30", "30", "45") : "";
            boolean onLan = trustedLan && name.equals(joining.getFirst());
            draw(
                    () ->
                            "node "
                                    + name
                                    + " "
                                    + (onLan || chance(15)
                                            ? "public" + sometimes(20, " websocket=443")
                                            : uplink())
                                    + timeout
                                    + (name.equals(older)
                                            ? " release=" + Release.LAST.name()
                                            : ""));
        }
        String service = sometimes(40, " service=web");
        for (Node node : world.nodes()) {
            String container = "attach " + node.name() + " " + fresh("app");
            if (!offer(container + replica(service))) {
                offer(container);
            }
            if (trustedLan && chance(90)) {
                offer("trust " + node.name());
            }
        }
        features();
        check(0);
    }

    /// A rule on one replica makes the rows of `why` differ.
    private String replica(String service) {
        return service.isEmpty() || world.workloads().isEmpty()
                ? service
                : service + sometimes(25, rule());
    }

    private String rule() {
        return " allow=" + pick(world.workloads()).name() + sometimes(70, " ports=some");
    }

    private String uplink() {
        return Labels.of(chance(15) ? Uplink.HTTPS_ONLY : pick(List.of(Uplink.values())));
    }

    private void features() {
        boolean isolated = chance(40);
        if (isolated) {
            draw(
                    () ->
                            "attach "
                                    + node()
                                    + " "
                                    + fresh("app")
                                    + " network=red"
                                    + sometimes(70, " also=default"));
            draw(
                    () ->
                            "attach "
                                    + node()
                                    + " "
                                    + fresh("app")
                                    + " network="
                                    + pick("red", "red", "blue")
                                    + sometimes(25, " also=" + pick("default", "blue")));
        }
        if (chance(40)) {
            draw(
                    () ->
                            "add-device "
                                    + node()
                                    + " "
                                    + fresh("laptop")
                                    + sometimes(isolated ? 30 : 0, " network=red"));
        }
        if (chance(30)) {
            draw(() -> "attach " + node() + " " + fresh("db") + rule());
        }
    }

    private void episode() {
        int faults = pick(List.of(0, 0, 1, 1, 1, 1, 2, 2));
        for (int i = 0; i < faults; i++) {
            draw(this::fault);
        }
        if (chance(15)) {
            draw(this::delay);
        }
        // A node whose agent is stopped must catch up with the keys that changed meanwhile.
        if (!world.nodes().stream().map(Node::name).allMatch(world::agentRuns) && chance(50)) {
            draw(() -> pick("rotate-secret ", "rotate-secret ", "rotate-key ") + node());
        }
        int operations = random.nextInt(2) + (faults == 0 ? 1 : 0);
        for (int i = 0; i < operations; i++) {
            draw(this::operation);
        }
        // Without this check, the repair comes while the nodes are still reacting.
        if (!world.isFaultless() && chance(85)) {
            check(30);
        }
        repair();
    }

    /// Takes an ephemeral node away, stops only its agent, or cuts off a node that must keep it.
    /// Random faults alone would rarely do that for as long as the timeout.
    private void expiryEpisode() {
        String ephemeral = pick(world.nodes().stream().filter(Node::isEphemeral).toList()).name();
        String other =
                pick(
                        world.nodes().stream()
                                .map(Node::name)
                                .filter(name -> !name.equals(ephemeral))
                                .toList());
        String cut = pick("power-off", "uplink-down", "drop-all");
        offer(
                "inject "
                        + switch (random.nextInt(10)) {
                            case 0, 1, 2, 3 -> ephemeral + " " + cut;
                            case 4, 5, 6 -> ephemeral + " " + pick("kill-agent", "freeze-agent");
                            // Its agent keeps running, so it could expire the others.
                            default -> other + " " + pick("uplink-down", "drop-all");
                        });
        if (chance(30)) {
            draw(chance(50) ? this::fault : this::operation);
        }
        check(85);
        repair();
    }

    private void repair() {
        world.faults().forEach(fault -> offer("repair " + fault.node() + " " + fault.subject()));
        world.nodes().stream()
                .map(Node::name)
                .filter(world::isEvicted)
                .forEach(node -> offer("leave " + node));
        check(0);
    }

    /// @param expiryPercent the chance that the check waits for the timeouts of ephemeral nodes
    private void check(int expiryPercent) {
        int watch = world.faults().isEmpty() ? 8 : pick(List.of(15, 25, 25, 60));
        String first = sometimes(50, " first=newer");
        String until = sometimes(world.hasEphemeralNodes() ? expiryPercent : 0, " until=expiry");
        offer("check watch=" + watch + first + until);
    }

    private String fault() {
        FaultKind kind =
                chance(25)
                        ? pick(
                                List.of(
                                        FaultKind.DROP_UDP,
                                        FaultKind.DROP_WIREGUARD,
                                        FaultKind.DROP_LARGE,
                                        FaultKind.POWER_OFF))
                        : pick(List.of(FaultKind.values()));
        if (kind == FaultKind.DELAY) {
            return delay();
        }
        if (kind.isInContainer()) {
            Workload container = pick(world.workloads());
            return "inject %s %s container=%s"
                    .formatted(container.node(), Labels.of(kind), container.name());
        }
        String line = "inject " + node() + " " + Labels.of(kind);
        if (kind.group != FaultKind.Group.FILTER) {
            return line;
        }
        return line
                + sometimes(35, " direction=" + pick("in", "out"))
                + switch (kind) {
                    case DROP_LARGE ->
                            " above="
                                    + pick("540", "1228", "1280", "1400")
                                    + sometimes(25, " peer=" + node());
                    case LIGHT_LOSS, HEAVY_LOSS -> "";
                    case DROP_UDP, DROP_WIREGUARD ->
                            sometimes(25, " peer=" + node()) + sometimes(25, " at=host");
                    default -> sometimes(25, " at=host");
                };
    }

    /// Keeps [World#longestRoundTrip] within 2 s.
    private String delay() {
        Node node = pick(world.nodes());
        return "inject %s delay millis=%s"
                .formatted(
                        node.name(),
                        node.isPublic()
                                ? pick("300", "1000")
                                : pick("700", "1100", "2000", "2000"));
    }

    private String operation() {
        Workload workload = pick(world.workloads());
        return switch (random.nextInt(16)) {
            case 0, 1 -> "rotate-key " + node();
            case 2, 3 -> "rotate-secret " + node();
            case 4, 5 -> "reboot " + node();
            case 6 -> "restart " + node();
            case 7 -> "upgrade " + node();
            case 8 -> "attach " + node() + " " + fresh("app") + sometimes(30, rule());
            case 9 ->
                    world.workloads().size() <= world.nodes().size()
                            ? "add-device " + node() + " " + fresh("laptop")
                            : (workload.isDevice() ? "remove-device " : "detach ")
                                    + workload.node()
                                    + " "
                                    + workload.name();
            case 10 -> pick("trust ", "distrust ") + node();
            case 11, 12 -> "evict " + node() + " " + node();
            default -> "set " + node() + " " + setting();
        };
    }

    private String setting() {
        return pick(
                "port=" + pick("51820", "51830", "51830", "51823"),
                "device-port=" + pick("51820", "51833", "443"),
                "websocket=" + pick("443", "443", "off", "51821"),
                "transport=" + pick("websocket", "websocket", "auto"),
                "relay=" + pick("on", "off"),
                "fast-path=" + pick("on", "off"),
                "interface=" + pick("wg0", "wg7"));
    }

    private void draw(Supplier<String> candidate) {
        for (int i = 0; i < DRAWS; i++) {
            if (offer(candidate.get())) {
                return;
            }
        }
    }

    private boolean offer(String line) {
        Step step = Step.parse(line);
        boolean permitted = new Preconditions(world).permit(step);
        if (permitted) {
            world = world.after(step);
        }
        return permitted;
    }

    private String node() {
        return pick(world.nodes()).name();
    }

    private String fresh(String prefix) {
        return prefix + ++names;
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private String sometimes(int percent, String text) {
        return chance(percent) ? text : "";
    }

    private String pick(String... choices) {
        return pick(List.of(choices));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
