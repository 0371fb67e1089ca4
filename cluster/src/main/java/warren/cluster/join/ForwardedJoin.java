// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;
import warren.cluster.node.WireReader;

/// A worker's view of a join exchange that it passes on to an admin. The worker cannot read the
/// frames, but it knows whose turn it is: the joining node sends two frames, and waits for the
/// admin's answer to each. Not thread-safe.
public final class ForwardedJoin {
    private final JoinChannel requests = new JoinChannel();
    private final JoinChannel replies = new JoinChannel();
    private @Nullable NodeId admin;
    private boolean isGreeting;
    private boolean hasBegun;

    /// How many frames of the admin precede the joining node's next turn.
    private int awaited;

    public ForwardedJoin() {
        replies.expectWelcome();
    }

    /// The frame with which a joining node names the admin that it needs. A worker sends it
    /// to that admin too.
    public static byte[] preface(NodeId admin) {
        return JoinChannel.handshakeFrame(JoinLayout.FRAME_FORWARD, admin.toBytes());
    }

    static boolean isPreface(byte[] frame) {
        return JoinChannel.hasLayout(frame, JoinLayout.FRAME_FORWARD, 2 + NodeId.LENGTH);
    }

    /// The frame to send to the admin; null if the joining node has not completed one.
    public byte @Nullable [] onRequestBytes(byte[] bytes) {
        requests.append(bytes);
        byte[] frame = requests.next();
        if (frame != null && !hasBegun && admin == null && isPreface(frame)) {
            admin = new WireReader(frame, 2, frame.length).id();
            frame = requests.next();
        }
        if (frame == null) {
            return null;
        }
        isGreeting = !hasBegun && frame[0] == JoinLayout.FRAME_GREETING;
        // The answer to the second frame ends with the stream.
        awaited = hasBegun ? Integer.MAX_VALUE : frame[0] == JoinLayout.FRAME_REDEEM ? 2 : 1;
        hasBegun = true;
        requests.expectWelcome();
        return isGreeting ? null : JoinChannel.frame(frame);
    }

    /// Returns whether it is the joining node's turn again.
    public boolean onReplyBytes(byte[] bytes) {
        replies.append(bytes);
        for (byte[] frame = replies.next(); frame != null; frame = replies.next()) {
            awaited--;
        }
        return awaited <= 0;
    }

    /// Null if any admin will do.
    public @Nullable NodeId admin() {
        return admin;
    }

    /// Whether nothing is left to forward: the stream is malformed, or an issuer has dialed a node
    /// that is a member already.
    public boolean isOver() {
        return isGreeting || requests.isBroken() || replies.isBroken();
    }
}
