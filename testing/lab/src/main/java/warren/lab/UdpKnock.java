// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.util.ArrayList;
import java.util.List;

/// Command lines of a sender that tries addresses every 10 ms, and of a receiver that records who
/// got through. Datagrams need no reply, so they also reveal a leak in only one direction.
public final class UdpKnock {
    public static final int PORT = 5432;

    /// Each datagram is a new flow. `IO::Socket::IP` would take most of a test's CPU for that.
    private static final String SENDER =
            """
            my ($name, $port) = (shift, shift);
            my @targets = map { /:/ ? [AF_INET6, pack_sockaddr_in6($port, inet_pton(AF_INET6, $_)), "${name}6"]
                                    : [AF_INET, pack_sockaddr_in($port, inet_pton(AF_INET, $_)), "${name}4"] } @ARGV;
            while (1) {
                for my $target (@targets) {
                    socket(my $socket, $target->[0], SOCK_DGRAM, 0) or die $!;
                    send($socket, $target->[2], 0, $target->[1]);
                }
                select(undef, undef, undef, 0.01);
            }
            """;

    private static final String RECEIVER =
            """
            my ($directory, $port) = @ARGV;
            my $socket = IO::Socket::IP->new(LocalHost => '::', LocalPort => $port, Proto => 'udp', V6Only => 0) // die $@;
            while (1) {
                $socket->recv(my $name, 99);
                open(my $file, '>', "$directory/$name") or die $!;
            }
            """;

    private UdpKnock() {}

    public static String[] sender(String name, List<String> addresses) {
        return perl(SENDER, name, addresses);
    }

    /// Creates a file in the directory for each sender and IP version, such as `web4` and `web6`.
    public static String[] receiver(String directory) {
        return perl(RECEIVER, directory, List.of());
    }

    private static String[] perl(String script, String first, List<String> others) {
        List<String> line =
                new ArrayList<>(
                        List.of(
                                "/usr/bin/perl",
                                "-MSocket=:all",
                                "-MIO::Socket::IP",
                                "-e",
                                script,
                                first,
                                String.valueOf(PORT)));
        line.addAll(others);
        return line.toArray(String[]::new);
    }
}
