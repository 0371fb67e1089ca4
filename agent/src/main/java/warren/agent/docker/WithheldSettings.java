// SPDX-License-Identifier: Apache-2.0
package warren.agent.docker;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import warren.agent.share.Description;

/// Finds the labels and variables that a container does not share, although a proxy needs them to
/// restrict the container's route. Keeps only their names. Confined to one thread.
final class WithheldSettings {
    /// Traefik reads these labels in any case, and then rejects the whole container unless the
    /// first word is in lower case.
    private static final Pattern TRAEFIK =
            Pattern.compile("(?i)traefik[.](http|tcp|udp|tls|docker[.]|enable)");

    /// The part of a label that names a router or a middleware.
    private static final Pattern OBJECT =
            Pattern.compile("(traefik[.](?:http|tcp|udp)[.](routers|middlewares)[.])[^.]+[.]");

    /// Without one of these variables, nginx-proxy admits more clients, serves another path or
    /// port,
    /// or accepts weaker encryption.
    private static final Pattern NGINX_PROXY =
            Pattern.compile(
                    "NETWORK_ACCESS=internal$|HTTPS_METHOD=nohttp$|(VIRTUAL_(PATH|DEST|PORT)|CERT_NAME|SSL_POLICY|ENABLE_HTTP_ON_MISSING_CERT)=.");

    /// An image can have any number of labels. Beyond this limit, all withheld labels count.
    private static final int MAX_LABELS = 1000;

    private final List<String> labels = new ArrayList<>();
    private final Set<String> variables = new TreeSet<>();

    void addLabel(String name) {
        if (labels.size() < MAX_LABELS && TRAEFIK.matcher(name).lookingAt()) {
            labels.add(name.substring(0, Math.min(name.length(), 512)));
        }
    }

    /// @param variable as `NAME=VALUE`
    void addVariable(String variable) {
        if (NGINX_PROXY.matcher(variable).lookingAt()) {
            variables.add(variable.split("=", 2)[0]);
        }
    }

    /// The names of the withheld settings that affect a route of this description.
    List<String> neededBy(Description shared) {
        List<String> needed = new ArrayList<>();
        List<String> traefik =
                shared.labels().keySet().stream()
                        .filter(it -> it.startsWith("traefik."))
                        .map(it -> it.toLowerCase(Locale.ROOT))
                        .toList();
        boolean optedOut =
                Objects.equals(shared.labels().get(DescriptionReader.TRAEFIK_ENABLE), "false");
        if (!traefik.isEmpty() && !optedOut) {
            labels.stream()
                    .filter(it -> labels.size() == MAX_LABELS || matters(it, traefik))
                    .forEach(needed::add);
        }
        if (shared.variableNames().stream().anyMatch(it -> it.startsWith("VIRTUAL_HOST"))) {
            needed.addAll(variables);
        }
        return List.copyOf(needed);
    }

    /// A container may keep a whole router or middleware to itself. Traefik disables a router whose
    /// middleware is missing, but it creates a default router for a container that has none.
    ///
    /// @param shared the shared Traefik labels, in lower case
    private static boolean matters(String label, List<String> shared) {
        if (!label.startsWith("traefik.")) {
            return true;
        }
        String name = label.toLowerCase(Locale.ROOT);
        if (name.startsWith("traefik.docker.") || name.equals(DescriptionReader.TRAEFIK_ENABLE)) {
            return false;
        }
        Matcher object = OBJECT.matcher(name);
        if (!object.lookingAt() || shared.stream().anyMatch(it -> it.startsWith(object.group()))) {
            return true;
        }
        return object.group(2).equals("routers")
                && shared.stream().noneMatch(it -> it.startsWith(object.group(1)));
    }
}
