package org.rmqtt.http.api.http;

import static org.assertj.core.api.Assertions.assertThatNoException;

import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletResponse;
import java.io.EOFException;
import java.io.IOException;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

class ApiServletTest {
    private static final class ClosedStream extends ServletOutputStream {
        @Override
        public void write(int value) throws IOException {
            throw new EOFException();
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void setWriteListener(WriteListener listener) {}
    }

    @Test
    void aClosedConnectionIsNoErrorOfTheServer() {
        HttpServletResponse response = (HttpServletResponse) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {HttpServletResponse.class},
                (_, method, _) -> method.getName().equals("getOutputStream") ? new ClosedStream() : null);

        assertThatNoException().isThrownBy(() -> ApiServlet.write(ApiServlet.error(503, "stopping"), response));
    }
}
