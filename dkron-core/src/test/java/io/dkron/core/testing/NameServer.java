package io.dkron.core.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.config.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/** A DNS server on loopback that answers each question with one SRV record. */
public final class NameServer implements AutoCloseable {
    private final DatagramSocket socket = new DatagramSocket(new InetSocketAddress("127.0.0.1", 0));

    public NameServer(HostPort target) throws IOException {
        Thread thread = new Thread(() -> {
            try {
                while (true) {
                    answer(target);
                }
            } catch (IOException e) {
                if (!socket.isClosed()) {
                    throw new UncheckedIOException(e);
                }
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    /** The value of {@code join} that asks this server. */
    public String query() {
        return "provider=srv service=dkron domain=example server=127.0.0.1:" + socket.getLocalPort();
    }

    private void answer(HostPort target) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(512);
        DatagramPacket packet = new DatagramPacket(bytes.array(), bytes.capacity());
        socket.receive(packet);
        bytes.putShort(2, (short) 0x8180).putShort(6, (short) 1).position(packet.getLength()); // a response, one answer
        bytes.put(HexFormat.of().parseHex("c00c0021000100000001")); // the question's name, SRV, IN, for a second
        bytes.putShort((short) (target.host().length() + 8)).putInt(0).putShort((short) target.port());
        for (String label : (target.host() + ".").split("\\.", -1)) {
            bytes.put((byte) label.length()).put(label.getBytes(UTF_8));
        }
        packet.setLength(bytes.position());
        socket.send(packet);
    }

    @Override
    public void close() {
        socket.close();
    }
}
