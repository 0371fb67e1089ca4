// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import warren.cluster.join.ForwardedJoin;
import warren.cluster.node.NodeId;

/// Passes one connection to a worker's join port on to an admin, so that admins behind NAT can add
/// nodes. Not thread-safe.
public final class JoinRelay implements Closeable {
    public interface Admins {
        /// Connects to an admin's join port, through the tunnel, and sends [ForwardedJoin#preface].
        ///
        /// @param wanted null for any admin
        JoinConnection dial(@Nullable NodeId wanted) throws IOException;
    }

    private final Admins admins;
    private final ForwardedJoin join = new ForwardedJoin();
    private @Nullable JoinConnection admin;

    public JoinRelay(Admins admins) {
        this.admins = admins;
    }

    /// Forwards a whole exchange. Blocks.
    ///
    /// @param isWithinRate asked once, when the first bytes have arrived
    void serve(InputStream in, OutputStream out, BooleanSupplier isWithinRate) throws IOException {
        byte[] chunk = new byte[JoinListener.CHUNK];
        int read = in.read(chunk);
        if (read >= 0 && !isWithinRate.getAsBoolean()) {
            BusySignal.send(out);
            return;
        }
        while (read >= 0 && !onBytes(Arrays.copyOf(chunk, read), out)) {
            read = in.read(chunk);
        }
    }

    /// Forwards what the joining node has sent, and writes the admin's answer to `out`. Blocks.
    ///
    /// @return whether the exchange is over
    boolean onBytes(byte[] bytes, OutputStream out) throws IOException {
        byte[] frame = join.onRequestBytes(bytes);
        if (frame == null) {
            return join.isOver();
        }
        JoinConnection to = admin == null ? admins.dial(join.admin()) : admin;
        admin = to;
        to.write(frame);
        for (byte[] reply = to.read(); reply != null && !join.isOver(); reply = to.read()) {
            out.write(reply);
            if (join.onReplyBytes(reply)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        if (admin != null) {
            admin.close();
        }
    }
}
