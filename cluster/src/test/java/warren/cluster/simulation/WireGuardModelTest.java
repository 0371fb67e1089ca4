// SPDX-License-Identifier: Apache-2.0
package warren.cluster.simulation;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.cluster.node.FastCurves;
import warren.cluster.simulation.WireGuardModel.Crossing;
import warren.cluster.simulation.WireGuardModel.Message;
import warren.cluster.simulation.WireGuardModel.Type;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.wireguard.Datagram;

/// Gives the same random events to two models and two real devices. They must send and accept the
/// same messages in the same nanosecond.
@ExtendWith(FastCurves.class)
final class WireGuardModelTest {
    /// After this time a device may wipe its keys, which the model omits.
    private static final long END_NANOS = SECONDS.toNanos(540);

    private record Sent(Endpoint to, Message message) {}

    private final long seed = Long.getLong("warren.seed", 1);
    private final Random random = new Random(seed);
    private final TreeMap<Long, List<Runnable>> events = new TreeMap<>();
    private long nowNanos;

    @RepeatedTest(12)
    void behavesLikeTheRealDevice(RepetitionInfo run) {
        random.setSeed(new SplittableRandom(seed * 100 + run.getCurrentRepetition()).nextLong());
        End a = new End();
        End b = new End();
        a.other = b;
        b.other = a;
        for (End end : List.of(a, b)) {
            end.changeConditions();
            end.restartTwice();
            end.act();
        }
        while (events.firstKey() < END_NANOS) {
            nowNanos = events.firstKey();
            events.remove(nowNanos).forEach(Runnable::run);
        }
    }

    @ParameterizedTest
    @CsvSource({"BOTH_COMPLETE, true", "BOTH_FAIL, false"})
    void initiationsCross(Crossing crossing, boolean complete) {
        End a = new End();
        End b = new End();
        for (End end : List.of(a, b)) {
            end.model = new WireGuardModel<>(crossing, random, end);
            end.model.setEndpoint(anyEndpoint(), 0);
            end.model.send(100, () -> {}, 0);
        }
        for (int trip = 1; trip <= 2; trip++) {
            a.model.receive(anyEndpoint(), b.sent.removeFirst().message, trip);
            b.model.receive(anyEndpoint(), a.sent.removeFirst().message, trip);
        }
        assertEquals(complete, a.model.hasSession(2));
        assertEquals(complete, b.model.hasSession(2));
    }

    private void at(long nanos, Runnable action) {
        events.computeIfAbsent(nanos, _ -> new ArrayList<>()).add(action);
    }

    private void within(int millis, Runnable action) {
        at(nowNanos + 1 + random.nextLong(MILLISECONDS.toNanos(millis)), action);
    }

    private int pick(int... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private Endpoint anyEndpoint() {
        return Endpoint.of(IpAddress.parse("192.0.2.1"), pick(1, 2));
    }

    private String where() {
        return "seed " + seed + " at " + nowNanos / 1e9 + " s";
    }

    /// A device and its model.
    private final class End implements WireGuardModel.Host<Endpoint> {
        private final RealPeer real = new RealPeer(random, () -> nowNanos);
        private final List<Sent> sent = new ArrayList<>();
        private final Map<Long, List<WireGuardModel<Endpoint>>> wakeUps = new HashMap<>();
        private WireGuardModel<Endpoint> model;
        private End other;
        private long deadlineNanos;
        private int lossPercent;
        private int delayMillis;
        private int pauseMillis;

        @Override
        public void transmit(Endpoint to, Message message) {
            sent.add(new Sent(to, message));
        }

        @Override
        public void wakeAt(long nanos) {
            wakeUps.computeIfAbsent(nanos, _ -> new ArrayList<>()).add(model);
            at(nanos, this::runTimers);
        }

        /// Wakes only the models that have asked for it, even if they were closed since.
        private void runTimers() {
            real.onTimer();
            compare(
                    () ->
                            wakeUps.getOrDefault(nowNanos, List.of())
                                    .forEach(it -> it.onTimer(nowNanos)));
        }

        void replacePeer() {
            if (model != null) {
                model.close();
            }
            real.replacePeer(other.real);
            model =
                    new WireGuardModel<>(
                            Crossing.BOTH_COMPLETE,
                            () -> (long) real.lastRandom() << Integer.SIZE,
                            this);
            if (random.nextInt(4) > 0) {
                setEndpoint();
            }
        }

        void changeConditions() {
            lossPercent = pick(0, 0, 0, 0, 0, 30, 100);
            delayMillis = pick(10, 10, 500, 500, 4000);
            pauseMillis = pick(4000, 30_000, 400_000);
            within(500_000, this::changeConditions);
        }

        /// The second initiation may follow the first too soon to be answered. Restarts are rare,
        /// so that sessions grow old.
        void restartTwice() {
            replacePeer();
            send(1);
            replacePeer();
            within(40, () -> send(1));
            within(1_500_000, this::restartTwice);
        }

        void act() {
            switch (random.nextInt(80)) {
                case 0 -> send(model.hasSession(nowNanos) ? 2 : 130);
                case 1, 2, 3, 4, 5 -> setEndpoint();
                case 6, 7, 8 -> {
                    int seconds = pick(0, 0, 5, 25);
                    compare(
                            () -> real.setPersistentKeepalive(seconds),
                            () -> model.setPersistentKeepalive(seconds, nowNanos));
                }
                default -> send(1);
            }
            within(pauseMillis, this::act);
        }

        private void setEndpoint() {
            Endpoint to = anyEndpoint();
            compare(
                    () -> real.peer().setEndpoint(to, nowNanos),
                    () -> model.setEndpoint(to, nowNanos));
        }

        private void send(int packets) {
            for (int i = 0; i < packets; i++) {
                int length = pick(32, 48, 64);
                compare(
                        () -> real.send(length),
                        () -> model.send(length + WireGuardModel.OVERHEAD, () -> {}, nowNanos));
            }
        }

        private void receive(Datagram datagram, Message message) {
            Endpoint from = anyEndpoint();
            boolean accepted = real.receive(from, datagram.bytes());
            compare(() -> assertEquals(accepted, model.receive(from, message, nowNanos), where()));
        }

        private void compare(Runnable onDevice, Runnable onModel) {
            onDevice.run();
            compare(onModel);
        }

        /// Gives the model the event that the device has just had, and sends what both produce.
        private void compare(Runnable onModel) {
            List<Datagram> expected = real.drain();
            onModel.run();
            sent.sort(Comparator.comparing(it -> it.message.type() != Type.DATA));
            assertEquals(
                    expected.stream().map(it -> List.of(it.to(), it.bytes().length)).toList(),
                    sent.stream().map(it -> List.of(it.to, it.message.size())).toList(),
                    where());
            assertEquals(real.peer().endpoint(), model.endpoint(), where());
            assertEquals(real.peer().lastHandshake(), model.lastHandshake(Instant.EPOCH), where());
            for (Datagram datagram : expected) {
                Message message = sent.removeFirst().message;
                if (random.nextInt(100) >= lossPercent) {
                    within(delayMillis, () -> other.receive(datagram, message));
                }
            }
            long nextNanos = real.nextDeadline();
            if (nextNanos != deadlineNanos) {
                deadlineNanos = nextNanos;
                at(nextNanos, this::runTimers);
            }
        }
    }
}
