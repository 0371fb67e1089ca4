// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.naming;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import warren.lab.Docker;

/// A container that sends ten HTTP requests a second to each of its targets. It resolves the name
/// for each request, tries only the first address, and never retries.
final class SteadyRequests implements AutoCloseable {
    private static final String NAME = "requests";
    private static final String CLIENT =
            """
            use Socket;
            $| = 1;
            $SIG{CHLD} = "IGNORE";
            sub request {
                my ($name, $host) = split "/", shift;
                local $SIG{ALRM} = sub { die "timeout\\n" };
                alarm 30;
                my $address = gethostbyname($name) or die "unknown name\\n";
                socket(S, AF_INET, SOCK_STREAM, 0) && connect(S, sockaddr_in(80, $address)) or die "$!\\n";
                syswrite S, "GET / HTTP/1.0\\r\\nHost: $host\\r\\n\\r\\n";
                my @words = map { split } <S>;
                return "$words[1] $words[-1]\\n";
            }
            until (-e "/tmp/stop") {
                for my $target (@ARGV) { fork or print("$target " . (eval { request($target) } // $@)), exit }
                select undef, undef, undef, 0.1;
            }
            wait;
            """;

    private final Docker host;
    private final List<String> targets;

    /// @param targets each as `NAME/HOST_HEADER`
    SteadyRequests(Docker host, String network, String... targets) {
        this.host = host;
        this.targets = List.of(targets);
        host.run(
                NAME,
                List.of("--network", network),
                Stream.concat(Stream.of("perl", "-e", CLIENT), Stream.of(targets))
                        .toArray(String[]::new));
    }

    /// Stops sending, and waits for the outstanding responses.
    ///
    /// @param servers how many different replicas must have answered for each target, at least
    void assertNoneLost(int servers) {
        host.exec(NAME, "touch", "/tmp/stop"); // may be killed when the container exits
        host.docker("wait", NAME).orFail();
        List<String> lines = host.docker("logs", NAME).orFail().out().lines().toList();
        assertEquals(
                List.of(),
                lines.stream().filter(it -> !it.contains(" 200 ")).toList(),
                "of " + lines.size() + " requests");
        for (String target : targets) {
            List<String> replies =
                    lines.stream().filter(it -> it.startsWith(target + " ")).toList();
            System.out.printf(
                    "%s: %d requests, %d replicas%n",
                    target, replies.size(), Set.copyOf(replies).size());
            assertTrue(Set.copyOf(replies).size() >= servers, target + ": " + Set.copyOf(replies));
        }
    }

    @Override
    public void close() {
        host.docker("rm", "--force", NAME).orFail();
    }
}
