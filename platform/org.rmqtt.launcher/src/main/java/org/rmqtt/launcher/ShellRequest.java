package org.rmqtt.launcher;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * {@code rmqttd shell}: brings commands to a node that runs and shows the answers.
 *
 * @param command the one command, or an empty string for those of the standard input
 * @param options what goes before each command
 */
record ShellRequest(String command, String options) implements ToolRequest {
    private static final int END = 4;
    private static final int FAILED = 1;
    private static final int WRONG = 2;
    private static final int ERRORS = 0x15;

    /** Words of the broker's own commands stay as they are, # and $ included, unless somebody has written them for Gogo. */
    static ShellRequest of(List<String> words, String options) {
        boolean isPlain = !words.isEmpty()
                && !ShellHelp.of(words.get(0)).isEmpty()
                && words.stream().noneMatch(word -> word.matches("(?s)[|;]|['\"].*"));
        return new ShellRequest(
                words.stream().map(word -> isPlain ? literal(word) : word).collect(Collectors.joining(" ")), options);
    }

    @Override
    public int send(Path dataDir, PrintStream out, PrintStream err) throws IOException {
        if (helps(command, out)) {
            return 0;
        }
        Path file = dataDir.resolve("shell");
        if (!Files.isReadable(file)) {
            err.println("rmqttd: no node with an enabled shell is running on the data directory " + dataDir
                    + ", or the file 'shell' in it is not readable; select the node with --data-dir");
            return FAILED;
        }
        List<String> lines = Files.readAllLines(file);
        if (lines.size() != 2) {
            throw new IOException(file + " is invalid: expected a port and a token");
        }
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(lines.get(0)))) {
            PrintStream to = new PrintStream(socket.getOutputStream(), true, StandardCharsets.UTF_8);
            to.print(lines.get(1) + "\n");
            to.flush();
            return command.isEmpty()
                    ? converse(to, socket.getInputStream(), out, err)
                    : ask(command, to, socket.getInputStream(), out, err);
        }
    }

    private int converse(PrintStream to, InputStream from, PrintStream out, PrintStream err) throws IOException {
        boolean terminal = System.console() != null;
        BufferedReader keyboard = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        int worst = 0;
        while (true) {
            if (terminal) {
                out.print("rmqtt> ");
                out.flush();
            }
            String line = keyboard.readLine();
            if (line == null || line.equals("exit") || line.equals("quit")) {
                return worst;
            }
            if (!line.isBlank() && !helps(line, out)) {
                worst = Math.max(worst, ask(line.strip(), to, from, out, err));
            }
        }
    }

    private int ask(String line, PrintStream to, InputStream from, PrintStream out, PrintStream err)
            throws IOException {
        PrintStream shown = out;
        to.print(options + (line.equals("help all") ? "help" : line.replace('\n', ' ')) + "\n");
        to.flush();
        for (int c = from.read(); c != END; c = from.read()) {
            if (c < 0) {
                throw new IOException("the node closed the shell connection");
            }
            if (c == ERRORS) {
                out.flush();
                shown = err;
            } else {
                shown.write(c);
            }
        }
        out.flush();
        int status = from.read() - '0';
        if (status == WRONG) {
            err.print(ShellHelp.of(line.split(" ")[0]));
        }
        err.flush();
        return status == 0 || status == WRONG ? status : FAILED;
    }

    private static boolean helps(String line, PrintStream out) {
        String help = ShellHelp.answer(line);
        out.print(help);
        return !help.isEmpty();
    }

    static String literal(String word) {
        return word.isEmpty() || word.equals("null")
                ? "'" + word + "'"
                : word.replaceAll("[\\p{Punct}\\s&&[^_./-]]", "\\\\$0");
    }
}
