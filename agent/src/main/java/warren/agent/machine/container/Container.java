// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.NodeNetwork;
import warren.control.text.NameHash;
import warren.linux.namespace.NamespaceException;
import warren.linux.namespace.NamespaceId;
import warren.linux.namespace.NetworkNamespace;
import warren.net.IpAddress;

/// One attached container. Immutable.
///
/// Some engines move interfaces into their containers themselves, and pick up the container's end
/// of the veth pair on the host. Such a container counts as alive while the pair exists: the kernel
/// deletes the pair with the namespace.
///
/// @param name the name it was attached under; unique on the node
/// @param names its DNS names; only `name` until an engine reports others
/// @param netns where its namespace was found, or will be
/// @param namespace identifies that namespace, because the path may later refer to another; null if
///     an engine moves the interface
/// @param address its IPv4 address; the IPv6 one is derived from it
/// @param interfaceName the initial name of its end of the pair
/// @param rule its own rule; null if it has none. The rules of its network can replace it, so the
///     rules in force are a [Protection]
/// @param rulePending whether the agent does not know its rule, as for a Docker container that it
///     has not inspected yet. `rule` is then [AccessRule#CLOSED]
/// @param ports the host's ports that Warren itself forwards to this attachment
public record Container(
        String name,
        ContainerNames names,
        Path netns,
        @Nullable NamespaceId namespace,
        IpAddress address,
        String interfaceName,
        @Nullable AccessRule rule,
        boolean rulePending,
        List<PortMapping> ports) {
    /// The default name of a container's interface.
    public static final String INTERFACE = "eth0";

    /// The name prefix of container ends that wait on the host for an engine.
    private static final String WAITING_PREFIX = "wx";

    /// Starts the names of containers that a CNI runtime attached: `cni:NETWORK/ID/INTERFACE`.
    public static final String CNI_PREFIX = "cni:";

    private static final int HASH_BYTES = 5;

    /// A CNI attachment's name combines those of a network, a container (containerd: up to 153
    /// characters) and an interface.
    private static final String NAME = "[A-Za-z0-9][A-Za-z0-9_./:-]{0,254}";

    public Container {
        ports = List.copyOf(ports);
    }

    public Container(
            String name,
            ContainerNames names,
            Path netns,
            @Nullable NamespaceId namespace,
            IpAddress address,
            String interfaceName) {
        this(name, names, netns, namespace, address, interfaceName, null, false, List.of());
    }

    public String title() {
        return names.title();
    }

    /// The path at which to open its namespace now. Unlike [#netns], it also works if Docker has
    /// its own mount namespace. Do not store it.
    public Path namespacePath() {
        return isDocker() ? SandboxPaths.resolve(netns) : netns;
    }

    /// Fails if the path now names another namespace, because the kernel reuses process IDs.
    public NetworkNamespace openNamespace() throws IOException {
        NetworkNamespace opened = openOwnNamespace();
        if (opened == null) {
            throw new IOException(netns + " is no longer the namespace of " + name);
        }
        return opened;
    }

    /// Like [#openNamespace], but returns null if the container's namespace no longer exists, or
    /// does not exist yet.
    public @Nullable NetworkNamespace openNamespaceIfPresent() throws NamespaceException {
        try {
            return openOwnNamespace();
        } catch (NamespaceException e) {
            return switch (e.reason()) {
                case GONE, NOT_A_NAMESPACE -> null;
                case PERMISSION, FAILED -> throw e;
            };
        }
    }

    /// Null if the path names another namespace.
    private @Nullable NetworkNamespace openOwnNamespace() throws NamespaceException {
        NetworkNamespace opened = NetworkNamespace.open(namespacePath());
        if (namespace != null && !opened.id().equals(namespace)) {
            opened.close();
            return null;
        }
        return opened;
    }

    /// A container counts as starting until Docker has reported its name and health.
    public Readiness readiness() {
        return isUnnamed() ? Readiness.STARTING : names.availability().readiness();
    }

    /// Whether Docker has attached the container, and so moves its interface.
    public boolean isDocker() {
        return namespace == null;
    }

    /// Whether both are attachments of one namespace. Always false under Docker.
    public boolean sharesNamespaceWith(Container other) {
        return namespace != null && namespace.equals(other.namespace);
    }

    /// The names of the containers behind some attachments. A container on several networks appears
    /// once.
    public static List<String> titles(List<Container> attachments) {
        Map<Path, String> byNamespace = new LinkedHashMap<>();
        attachments.forEach(it -> byNamespace.putIfAbsent(it.netns, it.title()));
        return List.copyOf(byNamespace.values());
    }

    public boolean isCni() {
        return name.startsWith(CNI_PREFIX);
    }

    /// The ID by which its engine knows it, which survives a rename or a restart. Empty without an
    /// engine, and until Docker has reported it.
    public String engineId() {
        if (!isCni()) {
            return names.dockerId();
        }
        int start = name.indexOf('/') + 1;
        int end = name.indexOf('/', start);
        return name.substring(start, end < 0 ? name.length() : end);
    }

    /// Whether this is the namespace that forwards to an [ExposedMachine].
    public boolean isExposed() {
        return ExposedMachine.isKey(name);
    }

    /// Whether Docker has attached it and has not yet reported its name.
    public boolean isUnnamed() {
        return isDocker() && title().equals(name);
    }

    /// This container with the rule that its engine has revealed. A known restriction is final, so
    /// that incomplete information never lifts it.
    ///
    /// @param found by name; empty for a container without a rule
    public Container settled(Map<String, Optional<AccessRule>> found) {
        Optional<AccessRule> next = found.get(name);
        if (next == null) {
            return this;
        }
        boolean isOpen = AccessRule.admitsAll(rule);
        return rulePending || (isOpen && next.isPresent() && !next.get().equals(rule))
                ? withRule(next.orElse(null))
                : this;
    }

    /// Whether a user may choose this name. Engines use names outside this set, so that users
    /// cannot take them.
    public static boolean isName(String text) {
        return text.matches(NAME);
    }

    /// Stricter than the kernel, which accepts up to 15 bytes, including characters that are
    /// awkward to type.
    public static boolean isInterfaceName(String text) {
        return text.matches("[A-Za-z0-9][A-Za-z0-9_.-]{0,14}") && !text.equals("lo");
    }

    /// A container whose interface waits on the host for its engine.
    static Container waiting(String name, Path netns, IpAddress address) {
        return new Container(
                name,
                ContainerNames.of(name),
                netns,
                null,
                address,
                WAITING_PREFIX + NameHash.of(name, HASH_BYTES));
    }

    public Container withNames(ContainerNames next) {
        return new Container(
                name, next, netns, namespace, address, interfaceName, rule, rulePending, ports);
    }

    public Container withPendingRule() {
        return new Container(
                name,
                names,
                netns,
                namespace,
                address,
                interfaceName,
                AccessRule.CLOSED,
                true,
                ports);
    }

    Container withRule(@Nullable AccessRule next) {
        return new Container(
                name, names, netns, namespace, address, interfaceName, next, false, ports);
    }

    Container withPorts(List<PortMapping> next) {
        return new Container(
                name, names, netns, namespace, address, interfaceName, rule, rulePending, next);
    }

    /// The name of the host's end of the pair. It uses a hash, because the kernel allows 15 bytes.
    public String hostInterface() {
        return hostInterface(name);
    }

    public static String hostInterface(String name) {
        return NodeNetwork.CONTAINER_LINKS + NameHash.of(name, HASH_BYTES);
    }

    /// Whether a text can be the path of a network namespace, which must be absolute.
    public static boolean isNamespacePath(String text) {
        try {
            return Path.of(text).isAbsolute();
        } catch (InvalidPathException _) { // a NUL, or a character that file names cannot encode
            return false;
        }
    }
}
