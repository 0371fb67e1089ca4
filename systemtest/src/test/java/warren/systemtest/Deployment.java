// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Docker;

/// Containers for DNS tests. Clients run on the near host and servers on the far host; on a bridge,
/// these are the same. Options are separated by spaces.
final class Deployment {
    /// An IPv4-only web server. `/hostname` identifies the container.
    static final String[] HTTPD = {"busybox", "httpd", "-f", "-p", "0.0.0.0:80", "-h", "/etc"};

    private static final Pattern IPV4 = Pattern.compile("\\d+(\\.\\d+){3}");

    final Docker near;
    final Docker far;
    private final String driverOptions;
    private final Map<String, String> containersByAddress = new HashMap<>();

    Deployment(Docker near, Docker far, String driverOptions) {
        this.near = near;
        this.far = far;
        this.driverOptions = driverOptions;
    }

    void createNetwork(String arguments) {
        String create = "docker network create " + driverOptions + " " + arguments;
        Stream.of(near, far).distinct().forEach(host -> host.machine().sh(create));
    }

    void start(Docker host, String name, String options) {
        host.run(name, List.of(options.split(" ")), HTTPD);
        recordAddresses(host, name);
    }

    void recordAddresses(Docker host, String name) {
        String addresses =
                host.inspect(name, "{{range .NetworkSettings.Networks}}{{.IPAddress}} {{end}}");
        IPV4.matcher(addresses).results().forEach(it -> containersByAddress.put(it.group(), name));
    }

    /// Replaces each container's address with `<NAME>`, so that the two sides can be compared.
    String normalize(String output) {
        return IPV4.matcher(output.strip().replaceAll("\\s+", " "))
                .replaceAll(it -> label(it.group()));
    }

    private String label(String address) {
        String container = containersByAddress.get(address);
        return container == null ? address : "<" + container + ">";
    }

    /// The sorted records, `NODATA` or the error code. If UDP and TCP disagree, it returns both.
    String dig(String client, String query) {
        String script = "dig +noall +comments +answer +tries=1 +time=20 %1$s +notcp %1$s +tcp";
        String[] replies = near.sh(client, script.formatted(query)).split("status: ", -1);
        assertEquals(3, replies.length, String.join("", replies));
        String udp = summarize(replies[1]);
        String tcp = summarize(replies[2]);
        return udp.equals(tcp) ? udp : "UDP " + udp + ", TCP " + tcp;
    }

    void awaitAnswer(String client, String query, String expected) {
        Await.until(
                query + " is " + expected,
                Await.PATIENCE,
                () -> dig(client, query).equals(expected),
                () -> dig(client, query));
    }

    private String summarize(String reply) {
        if (!reply.startsWith("NOERROR")) {
            return reply.substring(0, reply.indexOf(','));
        }
        List<String> records =
                Manual.find("\\sIN\\s+\\w+\\s+(\\S+)", reply).stream()
                        .map(this::normalize)
                        .sorted()
                        .toList();
        return records.isEmpty() ? "NODATA" : String.join(" ", records);
    }

    /// Resolves names with glibc as the very first action of a new container.
    String firstLookup(String options, String names) {
        Command.Result result =
                near.runAttached(
                        List.of(options.split(" ")), ("getent ahosts " + names).split(" "));
        return String.join(" ", Manual.find("(\\S+) +STREAM", result.out())) + result.err();
    }
}
