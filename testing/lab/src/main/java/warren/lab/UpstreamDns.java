// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A LAN's recursive resolver. `nas` and all names below `example` have one A record, and all other
/// names are NXDOMAIN. The UDP answer for a name that starts with `delay50.` takes 50 ms.
public final class UpstreamDns implements AutoCloseable {
    private static final Pattern DELAY = Pattern.compile("delay(\\d+)\\.");
    private static final int HEADER_LENGTH = 12;
    private static final short TYPE_A = 1;
    private static final short NOERROR_FLAGS = (short) 0x8180;
    private static final short NXDOMAIN_FLAGS = (short) 0x8183;
    private static final short POINTER_TO_QUESTION = (short) 0xc00c;

    private final DatagramSocket udp;
    private final ServerSocket tcp;
    private final byte[] address;

    /// Listens in the calling thread's network namespace.
    ///
    /// @param answer the address in every A record
    public UpstreamDns(String listenAddress, String answer) throws IOException {
        address = InetAddress.ofLiteral(answer).getAddress();
        udp = new DatagramSocket(53, InetAddress.ofLiteral(listenAddress));
        tcp = new ServerSocket(53, 128, InetAddress.ofLiteral(listenAddress));
        spawn(this::serveUdp);
        spawn(this::serveTcp);
    }

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    // Not virtual threads: a carrier started here would stay in the caller's network namespace.
    private static void spawn(Task task) {
        Thread.ofPlatform()
                .daemon()
                .start(
                        () -> {
                            try {
                                task.run();
                            } catch (IOException | InterruptedException _) {
                                // The server or the connection was closed.
                            }
                        });
    }

    private void serveUdp() throws IOException {
        while (true) {
            DatagramPacket packet = new DatagramPacket(new byte[1500], 1500);
            udp.receive(packet);
            Matcher delay = DELAY.matcher(name(packet.getData()));
            packet.setData(answer(packet.getData()));
            if (delay.lookingAt()) {
                spawn(
                        () -> {
                            Thread.sleep(Long.parseLong(delay.group(1)));
                            udp.send(packet);
                        });
            } else {
                udp.send(packet);
            }
        }
    }

    private void serveTcp() throws IOException {
        while (true) {
            Socket connection = tcp.accept();
            spawn(() -> serve(connection));
        }
    }

    private void serve(Socket connection) throws IOException {
        try (connection) {
            DataInputStream in = new DataInputStream(connection.getInputStream());
            while (true) {
                byte[] answer = answer(in.readNBytes(in.readUnsignedShort()));
                ByteBuffer frame = ByteBuffer.allocate(2 + answer.length);
                frame.putShort((short) answer.length).put(answer);
                connection.getOutputStream().write(frame.array());
            }
        }
    }

    /// The queried name, with a dot after each label.
    private static String name(byte[] query) {
        StringBuilder name = new StringBuilder();
        for (int at = HEADER_LENGTH; query[at] != 0; at += 1 + query[at]) {
            name.append(new String(query, at + 1, query[at], StandardCharsets.US_ASCII))
                    .append('.');
        }
        return name.toString();
    }

    private byte[] answer(byte[] query) {
        String name = name(query);
        int typeOffset = HEADER_LENGTH + name.length() + 1;
        boolean exists = name.equals("nas.") || name.endsWith(".example.");
        ByteBuffer out = ByteBuffer.allocate(512).put(query, 0, typeOffset + 4);
        out.putShort(2, exists ? NOERROR_FLAGS : NXDOMAIN_FLAGS).putInt(8, 0);
        if (exists && out.getShort(typeOffset) == TYPE_A) {
            out.putShort(6, (short) 1); // ANCOUNT
            out.putShort(POINTER_TO_QUESTION).put(query, typeOffset, 4).putInt(60);
            out.putShort((short) address.length).put(address);
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    @Override
    public void close() throws IOException {
        udp.close();
        tcp.close();
    }
}
