// SPDX-License-Identifier: Apache-2.0
package warren.agent.probe;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.agent.host.Host;
import warren.cluster.probe.Probe;
import warren.net.Endpoint;
import warren.net.PublicKey;
import warren.tunnel.relay.RelayOptions;
import warren.tunnel.uapi.UapiValue;

/// Lists the members for which this node forwards, in the file that the relay's process reads, and
/// starts that process for the first. Confined to the `paths` loop.
final class RelayDesk {
    private static final Logger LOG = System.getLogger(RelayDesk.class.getName());

    /// How long a member stays on the list without asking: a few questions may be lost.
    private static final long KEEP_NANOS = TimeUnit.MINUTES.toNanos(2);

    /// The pause between two checks of where a member is.
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /// How often to make sure that the process runs.
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /// The same while it starts, and after it could not.
    private static final long START_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// How long the process goes on for nobody.
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private record Entry(Endpoint at, long heardNanos) {}

    /// A member's question from an endpoint where it is not listed, and the one that it was asked
    /// there.
    ///
    /// @param question null once it has answered
    private record Claim(Endpoint at, @Nullable Probe question, long counter, long askedNanos) {}

    private final Host host;
    private final Path directory;
    private final Path file;
    private final int mbit;
    private final Map<PublicKey, Entry> members = new LinkedHashMap<>();
    private final Map<PublicKey, Claim> claims = new HashMap<>();
    private long usedNanos;
    private long checkNanos;
    private boolean running;
    private boolean ended;
    private @Nullable String problem;

    /// @param directory where the process looks for its file
    /// @param mbit the most to forward, in 10⁶ bits a second
    RelayDesk(Host host, Path directory, int mbit) {
        this.host = host;
        this.directory = directory;
        this.mbit = mbit;
        this.file = directory.resolve("members");
        this.usedNanos = host.nanoTime();
        this.checkNanos = usedNanos;
    }

    /// Goes on with the list of an agent before this one.
    void resume() throws IOException {
        if (Files.exists(file)) {
            for (String line : Files.readAllLines(file)) {
                int space = line.indexOf(' ');
                Endpoint at = UapiValue.endpoint(line.substring(space + 1));
                if (space > 0 && at != null) {
                    PublicKey member = PublicKey.ofBase64(line.substring(0, space));
                    members.put(member, new Entry(at, host.nanoTime()));
                }
            }
            if (members.isEmpty()) {
                stop(); // an idle relay may be outdated, and is started again on demand
                return;
            }
            try {
                write(); // the limit may be another
            } catch (IOException e) {
                fail(e);
            }
        }
    }

    boolean isListed(PublicKey member, Endpoint at) {
        Entry entry = members.get(member);
        return entry != null && entry.at.equals(at.withoutSource());
    }

    /// Notes that a member wants to be reached at a new endpoint. Its question may be an old one
    /// that somebody repeats, or the address may be faked, so the member has to answer there first.
    ///
    /// @param counter of the question to send there
    /// @return whether to send it
    boolean claim(PublicKey member, Endpoint at, Probe question, long counter) {
        long nowNanos = host.nanoTime();
        Claim before = claims.get(member);
        if (before != null && nowNanos - before.askedNanos < PAUSE_NANOS) {
            return false;
        }
        claims.put(member, new Claim(at.withoutSource(), question, counter, nowNanos));
        return true;
    }

    /// Notes a member's answer.
    ///
    /// @return its own question, if this proves where it is
    @Nullable Probe proven(PublicKey member, Endpoint from, long counter) {
        Claim claim = claims.get(member);
        if (claim == null || claim.counter != counter || !claim.at.equals(from.withoutSource())) {
            return null;
        }
        claims.put(member, new Claim(claim.at, null, counter, claim.askedNanos));
        return claim.question;
    }

    /// Lists a member where it has answered, or notes that it is still there.
    ///
    /// @return whether its datagrams are forwarded now
    boolean admit(PublicKey member, Endpoint from) {
        long nowNanos = host.nanoTime();
        usedNanos = nowNanos;
        Entry entry = new Entry(from.withoutSource(), nowNanos);
        if (ended) {
            return false;
        }
        // A NAT may have given a port away that was another member's.
        members.entrySet()
                .removeIf(
                        each ->
                                each.getValue().at.equals(entry.at)
                                        && !each.getKey().equals(member));
        Entry before = members.put(member, entry);
        if (before == null || !before.at.equals(entry.at)) {
            try {
                write();
            } catch (IOException e) {
                fail(e);
                members.remove(member);
                return false;
            }
        }
        return running;
    }

    /// Moves a member's entry to its new key, unless that key is listed already.
    void rekey(PublicKey former, PublicKey next) {
        Entry entry = members.containsKey(next) ? null : members.remove(former);
        if (entry != null) {
            members.put(next, entry);
            try {
                write();
            } catch (IOException e) {
                fail(e);
                members.remove(next);
            }
        }
    }

    private void fail(IOException e) {
        String sentence =
                "this node cannot relay for nodes behind NAT: "
                        + e.getMessage()
                        + "; free UDP "
                        + RelayOptions.PORT
                        + ", or set `relay = off` in its configuration";
        if (!sentence.equals(problem)) {
            LOG.log(Level.WARNING, "relay is not running reason={0}", e.getMessage());
        }
        problem = sentence;
    }

    /// What is wrong and what to do, or null.
    @Nullable String problem() {
        return problem;
    }

    /// Makes sure that the process runs for those on the list. Returns when to call again.
    long check(long nowNanos) {
        if (members.isEmpty()) {
            return nowNanos + TimeUnit.MINUTES.toNanos(1);
        }
        if (checkNanos - nowNanos <= 0) {
            try {
                running = host.relay(directory);
                problem = running ? null : problem;
                checkNanos = nowNanos + (running ? CHECK_NANOS : START_NANOS);
            } catch (IOException e) {
                running = false;
                fail(e);
                checkNanos = nowNanos + RETRY_NANOS;
            }
        }
        return checkNanos;
    }

    /// Takes off the list who is no peer any more, or has not asked for long.
    void retain(Set<PublicKey> peers) {
        long nowNanos = host.nanoTime();
        claims.keySet().retainAll(peers);
        Map<PublicKey, Entry> before = new HashMap<>(members);
        members.entrySet()
                .removeIf(
                        each ->
                                !peers.contains(each.getKey())
                                        || nowNanos - each.getValue().heardNanos > KEEP_NANOS);
        try {
            if (!before.keySet().equals(members.keySet())) {
                write();
            }
            if (members.isEmpty() && nowNanos - usedNanos > IDLE_NANOS) {
                stop();
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    /// Ends the process, if one runs, and admits nobody any more.
    void end() throws IOException {
        ended = true;
        stop();
    }

    private void stop() throws IOException {
        running = false;
        members.clear();
        Files.deleteIfExists(file);
    }

    private void write() throws IOException {
        StringBuilder lines = new StringBuilder("limit " + mbit + "\n");
        members.forEach(
                (key, entry) ->
                        lines.append(key.toBase64()).append(' ').append(entry.at).append('\n'));
        Files.createDirectories(
                directory,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Path next = directory.resolve("members.next");
        Files.writeString(next, lines);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
