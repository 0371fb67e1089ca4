// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Readiness;
import warren.agent.machine.container.ServiceId;
import warren.agent.machine.container.Share;
import warren.control.text.NameHash;

/// A valid [Description] as bytes, which need far less memory than its strings. Immutable.
public final class EncodedDescription {
    private final byte[] bytes;
    private final int hash;
    private final long configurationHash;
    private final ServiceId service;
    private final String id;
    private final boolean checked;
    private final boolean hasRoutes;
    private final long routesHash;

    private EncodedDescription(byte[] bytes, Description description) {
        this.bytes = bytes;
        this.hash = sha256(bytes).getInt();
        this.configurationHash = sha256(description.encodeConfiguration()).getLong();
        this.service = description.service();
        this.id = description.id();
        this.checked = description.checked();
        this.routesHash = sha256(description.encodeRoutes()).getLong();
        this.hasRoutes = description.hasRoutes();
    }

    /// Null if the bytes are malformed, or longer than [Description#MAX_BYTES].
    public static @Nullable EncodedDescription of(byte[] bytes) {
        Description description =
                bytes.length > Description.MAX_BYTES ? null : Description.parse(bytes);
        return description == null ? null : new EncodedDescription(bytes.clone(), description);
    }

    private static ByteBuffer sha256(byte[] bytes) {
        return ByteBuffer.wrap(NameHash.sha256(bytes));
    }

    public Description decode() {
        return Objects.requireNonNull(Description.parse(bytes));
    }

    public byte[] toBytes() {
        return bytes.clone();
    }

    public int length() {
        return bytes.length;
    }

    /// Tells the versions of one container's description apart. It need not resist forgery, because
    /// the tunnel authenticates the node that sends the description.
    public int hash() {
        return hash;
    }

    public ServiceId service() {
        return service;
    }

    /// Equal for interchangeable containers: see [Description#encodeConfiguration].
    public long configurationHash() {
        return configurationHash;
    }

    public String id() {
        return id;
    }

    public String shortId() {
        return id.substring(0, Share.ID_LENGTH);
    }

    /// What gossip says about the container while it is in this state.
    public Share toShare(Readiness readiness) {
        return new Share(shortId(), hash, readiness);
    }

    /// Whether the container has a health check.
    public boolean checked() {
        return checked;
    }

    /// See [Description#hasRoutes].
    public boolean hasRoutes() {
        return hasRoutes;
    }

    /// See [Description#encodeRoutes].
    public long routesHash() {
        return routesHash;
    }
}
