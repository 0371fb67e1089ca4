// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.time.Instant;
import java.util.List;
import java.util.function.BiConsumer;
import warren.cluster.simulation.WireGuardModel;
import warren.cluster.simulation.WireGuardModel.Crossing;
import warren.cluster.simulation.WireGuardModel.Message;
import warren.net.Endpoint;
import warren.net.PeerState;
import warren.net.PresharedKey;
import warren.net.PublicKey;

/// One peer of a simulated userspace device: a [WireGuardModel] and its byte counters.
final class SimulatedLink implements WireGuardModel.Host<Endpoint> {
    static final PublicKey UNUSED_KEY = new PublicKey(new byte[32]);

    private final SimulatedInternet internet;
    private final BiConsumer<Endpoint, Message> wire;
    private final WireGuardModel<Endpoint> model;
    private long received;
    private long sent;

    SimulatedLink(SimulatedInternet internet, BiConsumer<Endpoint, Message> wire) {
        this.internet = internet;
        this.wire = wire;
        this.model = new WireGuardModel<>(Crossing.BOTH_COMPLETE, internet.random(), this);
    }

    PeerState state() {
        return new PeerState(
                UNUSED_KEY,
                PresharedKey.none(),
                model.endpoint(),
                model.lastHandshake(Instant.EPOCH),
                received,
                sent,
                0,
                List.of());
    }

    void setEndpoint(Endpoint next) {
        model.setEndpoint(next, internet.nowNanos());
    }

    void close() {
        model.close();
    }

    /// Turns the persistent keepalive on and off again, as `PeerPlan` does to start a handshake.
    void sendKeepalive() {
        model.setPersistentKeepalive(25, internet.nowNanos());
        model.setPersistentKeepalive(0, internet.nowNanos());
    }

    void send(int size, Runnable payload) {
        model.send(size, payload, internet.nowNanos());
    }

    void receive(Endpoint from, Message message) {
        if (model.receive(from, message, internet.nowNanos())) {
            received += message.size();
        }
    }

    @Override
    public void transmit(Endpoint to, Message message) {
        sent += message.size();
        wire.accept(to, message);
    }

    @Override
    public void wakeAt(long nanos) {
        internet.at(nanos, () -> model.onTimer(internet.nowNanos()));
    }
}
