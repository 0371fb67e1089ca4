// SPDX-License-Identifier: Apache-2.0
package warren.linux.wireguard;

import java.io.IOException;
import java.util.List;
import warren.linux.errno.Errno;
import warren.linux.netlink.GenericFamily;
import warren.linux.netlink.NetlinkConstants;
import warren.linux.netlink.NetlinkException;
import warren.linux.netlink.NetlinkMessage;
import warren.linux.netlink.NetlinkRequest;
import warren.linux.netlink.NetlinkSocket;
import warren.linux.netlink.PayloadReader;
import warren.linux.netlink.PayloadWriter;
import warren.net.InterfaceConfig;
import warren.net.InterfaceState;

/// Reads and changes the kernel's WireGuard tunnels in one network namespace. Thread-safe.
public final class Wireguard implements AutoCloseable {
    private static final String FAMILY = "wireguard"; // WG_GENL_NAME

    private final NetlinkSocket socket;
    private final GenericFamily family;

    private Wireguard(NetlinkSocket socket, GenericFamily family) {
        this.socket = socket;
        this.family = family;
    }

    /// Uses the calling thread's namespace.
    ///
    /// @throws NetlinkException with `ENOENT` if the kernel has no WireGuard
    public static Wireguard open() throws IOException {
        NetlinkSocket socket = NetlinkSocket.open(NetlinkConstants.NETLINK_GENERIC);
        try {
            return new Wireguard(socket, GenericFamily.find(socket, FAMILY));
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /// A consistent snapshot of a tunnel's state.
    ///
    /// @throws NetlinkException with `ENODEV` if there is no such interface, and with `EOPNOTSUPP`
    ///     if it is of another kind
    public InterfaceState get(String interfaceName) throws IOException {
        String operation = "wireguard show " + interfaceName;
        PayloadWriter query =
                GenericFamily.header(
                                WireguardConstants.WG_CMD_GET_DEVICE,
                                WireguardConstants.WG_GENL_VERSION)
                        .string(WireguardConstants.WGDEVICE_A_IFNAME, interfaceName);
        StateCodec state = new StateCodec();
        List<NetlinkMessage> answer =
                socket.dump(new NetlinkRequest(operation, family.type(), 0, query));
        for (NetlinkMessage message : answer) {
            PayloadReader payload = message.payload();
            state.read(payload);
            message.wipe();
            if (payload.malformed() != null) {
                throw new NetlinkException(
                        operation, Errno.EPROTO, "answer is " + payload.malformed());
            }
        }
        return state.state();
    }

    /// Changes a tunnel. If the kernel rejects an attribute, those before it stay applied.
    public void set(String interfaceName, InterfaceConfig change) throws IOException {
        InterfaceConfig whole = change;
        if (SingleRemovals.has(change)) {
            InterfaceState now = get(interfaceName);
            whole = SingleRemovals.replace(change, now);
            now.destroy();
        }
        for (PayloadWriter request : ConfigCodec.encode(interfaceName, whole)) {
            try {
                socket.execute(
                        new NetlinkRequest(
                                "wireguard set " + interfaceName, family.type(), 0, request));
            } finally {
                request.wipe();
            }
        }
    }

    @Override
    public void close() {
        socket.close();
    }
}
