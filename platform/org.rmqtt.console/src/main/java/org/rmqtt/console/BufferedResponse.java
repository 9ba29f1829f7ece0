package org.rmqtt.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.function.UnaryOperator;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.owasp.encoder.Encode;

/** Holds back the body of a response, so that its text can be rewritten, also inside a ZIP archive. */
final class BufferedResponse extends HttpServletResponseWrapper {
    private static final String ZIP_SIGNATURE = "PK\3\4";

    private final StringWriter text = new StringWriter();
    private final PrintWriter writer = new PrintWriter(text);
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    BufferedResponse(HttpServletResponse response) {
        super(response);
    }

    void send(UnaryOperator<String> rewrite) throws IOException {
        if (!text.getBuffer().isEmpty()) {
            getResponse().getWriter().write(rewrite.apply(text.toString()));
        } else if (bytes.toString(ISO_8859_1).startsWith(ZIP_SIGNATURE)) {
            try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(bytes.toByteArray()));
                    ZipOutputStream out = new ZipOutputStream(getResponse().getOutputStream())) {
                for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                    out.putNextEntry(new ZipEntry(entry.getName()));
                    out.write(rewritten(in.readAllBytes(), rewrite));
                }
            }
        } else if (bytes.size() > 0) {
            getResponse().getOutputStream().write(rewritten(bytes.toByteArray(), rewrite));
        }
    }

    /** Content that is not text passes unchanged. */
    private static byte[] rewritten(byte[] content, UnaryOperator<String> rewrite) {
        String before = new String(content, UTF_8);
        String after = rewrite.apply(before);
        return after.equals(before) ? content : after.getBytes(UTF_8);
    }

    @Override
    public PrintWriter getWriter() {
        return writer;
    }

    @Override
    public ServletOutputStream getOutputStream() {
        return new ServletOutputStream() {
            @Override
            public void write(int value) {
                bytes.write(value);
            }

            @Override
            public void write(byte[] content, int offset, int length) {
                bytes.write(content, offset, length);
            }

            @Override
            public boolean isReady() {
                return true;
            }

            @Override
            public void setWriteListener(WriteListener listener) {
                throw new IllegalStateException("the request is not asynchronous");
            }
        };
    }

    /** The console's script shows the body of a rejected form in a dialog, as HTML. So it gets the reason instead of Jetty's error page. */
    @Override
    public void sendError(int status, String message) throws IOException {
        if (status != SC_BAD_REQUEST) {
            super.sendError(status, message);
            return;
        }
        setStatus(status);
        setContentType("text/html;charset=UTF-8");
        writer.print("<span style=\"white-space: pre-wrap\">" + Encode.forHtmlContent(message) + "</span>");
    }

    /** Ignored, because the length changes. */
    @Override
    public void setContentLength(int length) {}

    @Override
    public void setContentLengthLong(long length) {}

    @Override
    public void flushBuffer() {}
}
