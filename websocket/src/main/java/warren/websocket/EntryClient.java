// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import warren.net.WebSocketUrl;
import warren.net.port.Loopback;

/// Keeps a connection to one entry point until its thread is interrupted. New settings apply to the
/// next connection.
///
/// @param number see [ProcessSettings#entries]
record EntryClient(
        long number, Supplier<ProcessSettings> settings, LoopbackPort port, DialFailures failures)
        implements Runnable {
    private static final Logger LOG = System.getLogger(EntryClient.class.getName());

    private static final long FIRST_PAUSE_MILLIS = 100;
    private static final long LAST_PAUSE_MILLIS = 3000;

    @Override
    public void run() {
        long pauseMillis = FIRST_PAUSE_MILLIS;
        int choice = 0;
        try {
            while (true) {
                ProcessSettings now = settings.get();
                List<WebSocketUrl> urls = now.entries().getOrDefault(number, List.of());
                long startNanos = System.nanoTime();
                if (!urls.isEmpty() && !serve(urls.get(choice % urls.size()), now)) {
                    choice = (choice + 1) % urls.size();
                }
                long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
                pauseMillis =
                        millis > LAST_PAUSE_MILLIS
                                ? FIRST_PAUSE_MILLIS
                                : Math.min(2 * pauseMillis, LAST_PAUSE_MILLIS);
                Thread.sleep(ThreadLocalRandom.current().nextLong(pauseMillis / 2, pauseMillis));
            }
        } catch (InterruptedException _) {
            failures.set(number, null);
            Thread.currentThread().interrupt();
        }
    }

    /// Returns whether the connection was opened.
    private boolean serve(WebSocketUrl url, ProcessSettings now) {
        boolean opened = false;
        try {
            Dialer.Dialed dialed = new Dialer(now.proxies()).dial(url);
            opened = true;
            failures.set(number, null);
            try (Watchdog watchdog = dialed.watchdog()) {
                // The token differs for each entry point. Otherwise one entry point could use it to
                // take over this node's endpoint at another entry point.
                UUID token =
                        UUID.nameUUIDFromBytes((now.secret() + " " + number).getBytes(US_ASCII));
                dialed.connection().send(new Hello.Tunnel(token).encode());
                LOG.log(Level.INFO, "connected url={0}", url.location());
                DatagramStream stream = new DatagramStream(dialed.connection(), dialed.socket());
                watchdog.expireIf(stream::isDead);
                port.serve(
                        stream,
                        new LoopbackPort.Route(
                                Loopback.Role.TUNNEL.address(number), now.tunnelPort()),
                        new LoopbackPort.Route(
                                Loopback.Role.RELAY.address(number), now.tunnelPort()),
                        () -> true);
            }
        } catch (IOException e) {
            LOG.log(Level.INFO, "disconnected url={0} reason={1}", url.location(), e.getMessage());
            failures.set(number, opened ? null : e.getMessage());
        }
        return opened;
    }
}
