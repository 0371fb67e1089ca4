// SPDX-License-Identifier: Apache-2.0
package warren.agent.container;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import warren.agent.kernel.NodeNetwork;
import warren.linux.namespace.NamespaceId;
import warren.net.IpAddress;

/// One attached container. Immutable.
///
/// An engine that moves interfaces into its containers by itself gets the container's end of the
/// pair on the host. Such a container lives as long as the pair: both end with its namespace.
///
/// @param name what it was attached as; unique on the node
/// @param names its DNS names; only `name` until an engine reports others
/// @param netns where its namespace was found, or will be
/// @param namespace which namespace that was: the path may lead to another one later; null where an
///     engine moves the interface
/// @param address its IPv4 address; the IPv6 one follows from it
/// @param interfaceName what its end of the pair is called when it is made
public record Container(
        String name,
        ContainerNames names,
        Path netns,
        @Nullable NamespaceId namespace,
        IpAddress address,
        String interfaceName) {
    /// What a container's interface is called unless told otherwise.
    public static final String INTERFACE = "eth0";

    /// What the names of the ends begin with that wait on the host for an engine.
    private static final String WAITING_PREFIX = "wx";

    private static final int HASH_BYTES = 5;

    /// CNI's are made of the names of a network, a container (containerd: up to 153 characters) and
    /// an interface.
    private static final String NAME = "[A-Za-z0-9][A-Za-z0-9_./:-]{0,254}";

    public String title() {
        return names.title();
    }

    /// The path at which to open its namespace now. Unlike [#netns], it also works if Docker has
    /// its own mount namespace. Do not store it.
    public Path namespacePath() {
        return namespace == null ? SandboxPaths.resolve(netns) : netns;
    }

    /// Whether Docker has attached it and has not yet said which container it is.
    public boolean isUnnamed() {
        return namespace == null && title().equals(name);
    }

    /// Whether a user may give this name. Engines use others, which no user can take from them.
    public static boolean isName(String text) {
        return text.matches(NAME);
    }

    /// Stricter than the kernel, which takes up to 15 bytes and also characters that nobody wants
    /// to type.
    public static boolean isInterfaceName(String text) {
        return text.matches("[A-Za-z0-9][A-Za-z0-9_.-]{0,14}") && !text.equals("lo");
    }

    /// One whose interface waits on the host for its engine.
    static Container waiting(String name, Path netns, IpAddress address) {
        return new Container(
                name,
                ContainerNames.of(name),
                netns,
                null,
                address,
                WAITING_PREFIX + NameHash.of(name, HASH_BYTES));
    }

    Container withNames(ContainerNames next) {
        return new Container(name, next, netns, namespace, address, interfaceName);
    }

    /// The host's end of the pair: made of the name's hash, because the kernel allows 15 bytes.
    public String hostInterface() {
        return hostInterface(name);
    }

    static String hostInterface(String name) {
        return NodeNetwork.CONTAINER_LINKS + NameHash.of(name, HASH_BYTES);
    }
}
