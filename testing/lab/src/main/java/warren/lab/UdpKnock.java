// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.util.ArrayList;
import java.util.List;

/// Command lines of a sender that tries addresses every 10 ms, and of a receiver that records who
/// got through. Datagrams need no reply, so they also reveal a leak in only one direction.
public final class UdpKnock {
    public static final int PORT = 5432;

    private static final String SENDER =
            """
            my ($name, $port) = (shift, shift);
            while (1) {
                for my $address (@ARGV) {
                    my $socket = IO::Socket::IP->new(PeerHost => $address, PeerPort => $port, Proto => 'udp') or next;
                    $socket->send($name . ($address =~ /:/ ? '6' : '4'));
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
                                "-MIO::Socket::IP",
                                "-e",
                                script,
                                first,
                                String.valueOf(PORT)));
        line.addAll(others);
        return line.toArray(String[]::new);
    }
}
