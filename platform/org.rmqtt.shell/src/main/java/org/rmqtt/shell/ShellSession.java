package org.rmqtt.shell;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.felix.service.command.CommandProcessor;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Converter;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.ServiceReference;

/**
 * One shell. The other side says the token in a line, then a command in each line. Each answer ends with {@link #END} and
 * {@code 0}, {@code 1} if the command has failed, or {@code 2} if it was written wrongly.
 */
final class ShellSession {
    /** Ends an answer; the status follows. */
    static final char END = 4;

    /** What follows in an answer is for the standard error. */
    private static final char ERRORS = 0x15;

    private static final Pattern OPTIONS = Pattern.compile("^(?:--(?:json|local) ){1,4}|(?: --(?:json|local)){1,2}$");
    private static final int MAX_LINE = 64 * 1024;
    private static final int GREETING_MILLIS = 5000;
    private static final String BUNDLES = "org.apache.felix.gogo.";

    private final BundleContext context;
    private final Socket socket;
    private final ShellFile.Token token;

    ShellSession(BundleContext context, Socket socket, ShellFile.Token token) {
        this.context = context;
        this.socket = socket;
        this.token = token;
    }

    void run() throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
        PrintStream out = new PrintStream(socket.getOutputStream(), true, StandardCharsets.UTF_8);
        socket.setSoTimeout(GREETING_MILLIS);
        String greeting = line(in);
        if (greeting == null || !token.is(greeting)) {
            throw new IOException("invalid token");
        }
        socket.setSoTimeout((int) TimeUnit.HOURS.toMillis(1));
        ServiceReference<CommandProcessor> reference = processor();
        try (CommandSession session =
                context.getService(reference).createSession(InputStream.nullInputStream(), out, out)) {
            session.put("SCOPE", "rmqtt:*");
            for (String line = line(in); line != null; line = line(in)) {
                out.print("" + END + execute(session, line, out));
                out.flush();
            }
        } finally {
            context.ungetService(reference);
        }
    }

    private int execute(CommandSession session, String line, PrintStream out) {
        String options = OPTIONS.matcher(line).results().map(MatchResult::group).collect(Collectors.joining());
        boolean isJson = options.contains("--json");
        session.put(AllNodes.LOCAL, options.contains("--local"));
        String command = OPTIONS.matcher(line).replaceAll("");
        ShellAudit.record(context, command);
        try {
            Object result = session.execute(command);
            if (result instanceof TextTable table) {
                out.println(isJson ? table.json() : table);
                table.troubles().forEach(trouble -> out.println(ERRORS + trouble));
                return table.troubles().isEmpty() ? 0 : 1;
            }
            if (result != null) {
                String text = session.format(result, Converter.INSPECT).toString();
                out.println(isJson ? TextTable.GSON.toJson(Map.of("result", text)) : text);
            }
            return 0;
        } catch (Exception e) {
            String why = e.getMessage() == null ? e.toString() : e.getMessage();
            boolean isUnfit = why.startsWith("Cannot coerce");
            out.println(ERRORS + (isUnfit ? "invalid arguments for this command" : TextTable.printable(why)));
            // Gogo does not export the classes of its own complaints
            boolean isOfGogo = e.getClass().getName().startsWith(BUNDLES);
            return e instanceof UsageException || isUnfit || isOfGogo ? 2 : 1;
        }
    }

    private static String line(BufferedReader in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c != '\n'; c = in.read()) {
            if (c < 0) {
                return null;
            }
            if (line.length() == MAX_LINE) {
                throw new IOException("the line exceeds the limit of " + MAX_LINE + " characters");
            }
            if (c != '\r') {
                line.append((char) c);
            }
        }
        return line.toString();
    }

    /** Gogo runs from its first use on, so that nobody pays for it who does not use it. */
    private ServiceReference<CommandProcessor> processor() throws IOException {
        try {
            for (Bundle bundle : context.getBundles()) {
                if (bundle.getSymbolicName() != null && bundle.getSymbolicName().startsWith(BUNDLES)) {
                    bundle.start(Bundle.START_TRANSIENT);
                }
            }
        } catch (BundleException e) {
            throw new IOException("failed to start Gogo: " + e.getMessage(), e);
        }
        ServiceReference<CommandProcessor> reference = context.getServiceReference(CommandProcessor.class);
        if (reference == null) {
            throw new IOException("the Gogo bundles are not installed");
        }
        return reference;
    }
}
