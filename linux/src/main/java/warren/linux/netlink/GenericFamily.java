// SPDX-License-Identifier: Apache-2.0
package warren.linux.netlink;

import java.io.IOException;
import warren.linux.errno.Errno;

/// A family of generic netlink: the kernel assigns its message type at run time. Immutable.
///
/// @param type the message type of its requests and responses
public record GenericFamily(int type) {
    // Numbers of `include/uapi/linux/genetlink.h`.
    private static final int GENL_ID_CTRL = 0x10;
    private static final int CTRL_CMD_GETFAMILY = 3;
    private static final int CTRL_ATTR_FAMILY_ID = 1;
    private static final int CTRL_ATTR_FAMILY_NAME = 2;

    /// Asks the kernel for a family. A kernel that has it as a module loads the module first.
    ///
    /// @param socket of the protocol `NETLINK_GENERIC`
    /// @throws NetlinkException with `ENOENT` where the kernel has no such family
    public static GenericFamily find(NetlinkSocket socket, String name) throws IOException {
        String operation = "generic netlink family " + name;
        PayloadWriter query = header(CTRL_CMD_GETFAMILY, 1).string(CTRL_ATTR_FAMILY_NAME, name);
        for (NetlinkMessage message :
                socket.ask(new NetlinkRequest(operation, GENL_ID_CTRL, 0, query))) {
            int type = type(message.payload());
            if (type != 0) {
                return new GenericFamily(type);
            }
        }
        throw new NetlinkException(operation, Errno.EPROTO, "answer without a number");
    }

    /// The start of a request's payload, `struct genlmsghdr`: u8 command, u8 version, u16 reserved.
    public static PayloadWriter header(int command, int version) {
        return new PayloadWriter().field8(command).field8(version).field16(0);
    }

    /// The attributes after the header of a response.
    public static AttributeReader attributes(PayloadReader answer) {
        answer.skip(4);
        return answer.attributes();
    }

    private static int type(PayloadReader answer) {
        int type = 0;
        for (AttributeReader a = attributes(answer); a.next(); ) {
            if (a.type() == CTRL_ATTR_FAMILY_ID) {
                type = a.u16();
            }
        }
        return answer.malformed() == null ? type : 0;
    }
}
