// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import warren.agent.naming.discovery.Description;

/// Finds the labels and variables that a container does not share, although a proxy needs them to
/// restrict the container's route. Keeps only their names. Confined to one thread.
final class WithheldSettings {
    static final String TRAEFIK_ENABLE = "traefik.enable";

    /// Traefik reads these labels in any case, and then rejects the whole container unless the
    /// first word is in lower case.
    private static final Pattern TRAEFIK =
            Pattern.compile("(?i)traefik[.](http|tcp|udp|tls|docker[.]|enable)");

    /// These labels may stay unshared. An opt-out through `traefik.enable` is always passed on.
    private static final Pattern HARMLESS =
            Pattern.compile("traefik[.](enable|docker[.](lbswarm|allownonrunning))");

    /// The labels of a router that only publishes the container's default service.
    private static final Pattern PLAIN_ROUTER =
            Pattern.compile(
                    "(traefik[.]http[.]routers[.][^.]+[.])(rule|entrypoints|priority|tls|tls[.]certresolver|tls[.]domains.*)");

    /// Without one of these variables, nginx-proxy admits more clients, serves another path or
    /// port, or accepts weaker encryption.
    private static final Pattern NGINX_PROXY =
            Pattern.compile(
                    "NETWORK_ACCESS=internal$|HTTPS_METHOD=nohttp$|(VIRTUAL_(PATH|DEST|PORT)|EXTERNAL_HTTPS?_PORT|CERT_NAME|SSL_POLICY|ENABLE_HTTP_ON_MISSING_CERT)=.");

    /// An image can have any number of labels. Beyond this limit, all withheld labels count.
    private static final int MAX_LABELS = 1000;

    private final List<String> labels = new ArrayList<>();
    private final Set<String> variables = new TreeSet<>();

    /// Whether a value of `traefik.enable` keeps Traefik from routing to the container. Traefik
    /// skips a container with an invalid value too.
    static boolean isOptOut(String enable) {
        return !enable.matches("true|True|TRUE|t|T|1");
    }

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
        boolean optedOut = isOptOut(shared.labels().getOrDefault(TRAEFIK_ENABLE, "true"));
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

    /// An unshared router is harmless if it has only a rule, entry points, a priority and TLS
    /// names. Any other unshared label may protect a path such as `/admin`, which a broader router
    /// would then serve. At least one router must be shared, or Traefik creates a default router.
    ///
    /// @param shared the shared Traefik labels, in lower case
    private static boolean matters(String label, List<String> shared) {
        if (!label.startsWith("traefik.")) {
            return true;
        }
        String name = label.toLowerCase(Locale.ROOT);
        Matcher router = PLAIN_ROUTER.matcher(name);
        if (!router.matches()) {
            return !HARMLESS.matcher(name).matches();
        }
        return shared.stream().anyMatch(it -> it.startsWith(router.group(1)))
                || shared.stream().noneMatch(it -> it.startsWith("traefik.http.routers."));
    }
}
