package org.rmqtt.bench.load;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;

/** TLS on a socket of the load. The handshake blocks; afterwards the socket need not. Confined to the load's thread. */
final class TlsChannel implements ByteChannel {
    private final SocketChannel socket;
    private final SSLEngine engine;

    /** Records that have come and are not opened, ready to be added to. */
    private final ByteBuffer incoming;

    /** What they held and nobody has read, and records that the socket has not taken: both ready to be taken from. */
    private final ByteBuffer opened;

    private final ByteBuffer outgoing;

    /** Shakes hands on a socket that blocks. */
    TlsChannel(SocketChannel socket, SSLEngine engine) throws IOException {
        this.socket = socket;
        this.engine = engine;
        int record = engine.getSession().getPacketBufferSize();
        incoming = ByteBuffer.allocate(record);
        opened = ByteBuffer.allocate(record).flip();
        outgoing = ByteBuffer.allocate(record).flip();
        engine.setUseClientMode(true);
        engine.beginHandshake();
        while (engine.getHandshakeStatus() != SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING) {
            switch (engine.getHandshakeStatus()) {
                case NEED_WRAP -> seal(ByteBuffer.allocate(0));
                case NEED_TASK -> engine.getDelegatedTask().run();
                default -> {
                    if (!open() && socket.read(incoming) < 0) {
                        throw new EOFException("the broker closed a connection during the TLS handshake");
                    }
                }
            }
        }
    }

    /** Opens one record; false if none is whole. */
    private boolean open() throws IOException {
        SSLEngineResult result = engine.unwrap(incoming.flip(), opened.clear());
        incoming.compact();
        opened.flip();
        return result.getStatus() == SSLEngineResult.Status.OK;
    }

    private void seal(ByteBuffer plain) throws IOException {
        if (engine.wrap(plain, outgoing.clear()).getStatus() == SSLEngineResult.Status.CLOSED) {
            throw new EOFException("the broker closed the TLS session");
        }
        socket.write(outgoing.flip());
    }

    /** Reads until the buffer is full or nothing is left here: what is left is not seen by a selector. */
    @Override
    public int read(ByteBuffer into) throws IOException {
        int before = into.position();
        boolean hasEnded = socket.read(incoming) < 0;
        while (into.hasRemaining() && (opened.hasRemaining() || open())) {
            int count = Math.min(into.remaining(), opened.remaining());
            into.put(opened.slice(opened.position(), count));
            opened.position(opened.position() + count);
        }
        return hasEnded && into.position() == before ? -1 : into.position() - before;
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        int before = from.position();
        if (hasUnsent()) {
            socket.write(outgoing);
        }
        while (from.hasRemaining() && !hasUnsent()) {
            seal(from);
        }
        return from.position() - before;
    }

    /** Whether a record waits for room in the socket. */
    boolean hasUnsent() {
        return outgoing.hasRemaining();
    }

    @Override
    public boolean isOpen() {
        return socket.isOpen();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
