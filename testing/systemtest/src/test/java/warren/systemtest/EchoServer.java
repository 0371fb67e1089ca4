// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import java.util.List;
import java.util.stream.Stream;

/// Command lines of a TCP and UDP server that answers with a label, and of its client.
public final class EchoServer {
    private static final String SERVER =
            """
            my ($label, $all) = (shift, IO::Select->new);
            for my $address (@ARGV) {
                $all->add(IO::Socket::INET->new(LocalAddr => $address, Proto => 'udp') // die $@);
                $all->add(IO::Socket::INET->new(LocalAddr => $address, Listen => 9) // die $@);
            }
            while (1) {
                for my $socket ($all->can_read) {
                    if ($socket->socktype == SOCK_STREAM) { $socket->accept->send($label) }
                    else { $socket->send($label, 0, $socket->recv(my $query, 9)) }
                }
            }
            """;

    private static final String CLIENT =
            """
            for my $address (@ARGV) {
                my %to = (PeerAddr => $address, ReuseAddr => 1);
                local $SIG{ALRM} = sub {};
                alarm 10;
                my $tcp = IO::Socket::INET->new(%to);
                alarm 0;
                my $over_tcp = $tcp ? reply($tcp) : failure();
                my $udp = IO::Socket::INET->new(%to, Proto => 'udp', LocalPort => 20000) // die $@;
                $udp->send('?');
                my $over_udp = reply($udp);
                print $over_tcp eq $over_udp ? "$over_tcp\\n" : "tcp:$over_tcp,udp:$over_udp\\n";
            }
            sub failure { $!{ECONNREFUSED} ? 'refused' : $!{EINTR} ? 'timeout' : $! =~ tr/ /-/r }
            sub reply {
                IO::Select->new($_[0])->can_read(10) or return 'timeout';
                my $text;
                sysread($_[0], $text, 99) ? $text : failure();
            }
            """;

    private EchoServer() {}

    /// @param addresses each `HOST:PORT`
    public static String[] server(String label, String... addresses) {
        return perl(SERVER, Stream.concat(Stream.of(label), Stream.of(addresses)));
    }

    /// Prints a word for each `HOST:PORT`: the label or the error. All UDP queries have one source
    /// port, so conntrack sees repeated ones as the same flow.
    public static String[] client(List<String> addresses) {
        return perl(CLIENT, addresses.stream());
    }

    private static String[] perl(String script, Stream<String> arguments) {
        return Stream.concat(
                        Stream.of(
                                "/usr/bin/perl",
                                "-MIO::Socket::INET",
                                "-MIO::Select",
                                "-e",
                                script),
                        arguments)
                .toArray(String[]::new);
    }
}
