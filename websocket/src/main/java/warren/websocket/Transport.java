// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The listener and the clients that the [ProcessSettings] ask for. One thread applies settings.
final class Transport implements Closeable {
    private final LoopbackPort port;
    private final DialFailures failures;
    private final @Nullable Listener listener;
    private final Map<Long, Thread> clients = new HashMap<>();
    private volatile ProcessSettings settings;

    private Transport(
            LoopbackPort port,
            DialFailures failures,
            @Nullable Listener listener,
            ProcessSettings settings) {
        this.port = port;
        this.failures = failures;
        this.listener = listener;
        this.settings = settings;
    }

    /// @param onBound runs when the ports are bound, before any connection is accepted or opened
    static Transport start(
            ProcessSettings settings, LoopbackPort port, DialFailures failures, Runnable onBound)
            throws IOException {
        port.update(settings);
        Listener listener =
                settings.server() == null
                        ? null
                        : Listener.bind(settings, new Clients(port, Clients.MAX));
        onBound.run();
        if (listener != null) {
            listener.start();
        }
        Transport transport = new Transport(port, failures, listener, settings);
        transport.updateClients();
        return transport;
    }

    /// @return false if a port has changed, which needs a new process
    boolean apply(ProcessSettings next) throws IOException {
        if (!ports(next).equals(ports(settings))) {
            return false;
        }
        if (listener != null && !next.equals(settings)) {
            listener.update(next);
        }
        settings = next;
        port.update(next);
        updateClients();
        return true;
    }

    private static List<Object> ports(ProcessSettings settings) {
        ProcessSettings.Server server = settings.server();
        return List.of(
                settings.tunnelPort(),
                settings.relayPort(),
                server == null ? "" : server.address());
    }

    /// Interrupting a virtual thread also closes the socket that it waits for.
    private synchronized void updateClients() {
        for (long number : List.copyOf(clients.keySet())) {
            if (!settings.entries().containsKey(number)) {
                clients.remove(number).interrupt();
            }
        }
        for (long number : settings.entries().keySet()) {
            clients.computeIfAbsent(
                    number,
                    _ ->
                            Thread.startVirtualThread(
                                    new EntryClient(number, () -> settings, port, failures)));
        }
    }

    @Override
    public synchronized void close() throws IOException {
        clients.values().forEach(Thread::interrupt);
        if (listener != null) {
            listener.close();
        }
    }
}
