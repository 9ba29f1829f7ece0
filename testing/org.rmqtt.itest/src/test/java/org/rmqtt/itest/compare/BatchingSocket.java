package org.rmqtt.itest.compare;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;

/** Collects a client's packets, and writes them together before it waits for input, as an event loop does. */
final class BatchingSocket extends Socket {
    private static final int BATCH_BYTES = 64 << 10;

    private final Socket socket;
    private final ByteArrayOutputStream batch = new ByteArrayOutputStream() {
        @Override
        public void flush() throws IOException {
            if (size() >= BATCH_BYTES) {
                writeBatch();
            }
        }
    };

    BatchingSocket(Socket socket) {
        this.socket = socket;
    }

    void writeBatch() throws IOException {
        if (batch.size() > 0) {
            batch.writeTo(socket.getOutputStream());
            batch.reset();
        }
    }

    @Override
    public OutputStream getOutputStream() {
        return batch;
    }

    @Override
    public InputStream getInputStream() throws IOException {
        return new BufferedInputStream(new FilterInputStream(socket.getInputStream()) {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                writeBatch();
                return super.read(bytes, offset, length);
            }
        });
    }

    @Override
    public void setTcpNoDelay(boolean isOn) throws SocketException {
        socket.setTcpNoDelay(isOn);
    }

    @Override
    public synchronized void setSoTimeout(int millis) throws SocketException {
        socket.setSoTimeout(millis);
    }

    @Override
    public synchronized void close() throws IOException {
        socket.close();
    }
}
