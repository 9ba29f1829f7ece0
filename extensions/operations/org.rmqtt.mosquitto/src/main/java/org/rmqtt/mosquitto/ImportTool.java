package org.rmqtt.mosquitto;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.URL;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rmqtt.api.config.OwnerFile;
import org.rmqtt.api.tls.ClientTls;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.session.storage.disk.DiskFolder;
import org.rmqtt.session.storage.disk.JournalFiller;

/** {@code rmqttd import mosquitto}. */
public final class ImportTool {
    private static final String UNIX = "unix:";
    private static final Pattern URL = Pattern.compile("(tcp|tls)://(.+):(\\d{1,5})");
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int PROBE_MILLIS = 2000;

    private final Map<String, String> options = new HashMap<>();
    private final PrintStream out;
    private final Output output;
    private final Path data;

    private ImportTool(String[] arguments, PrintStream out) {
        this.out = out;
        Stream.of(arguments)
                .skip(1)
                .map(option -> option.split("=", 2))
                .forEach(option -> options.put(option[0], option[1]));
        output = new Output(Path.of(options.getOrDefault("--out", "imported")));
        data = Path.of(options.getOrDefault("--data-dir", "data/1"));
    }

    /**
     * Runs the import.
     *
     * @param arguments Mosquitto's file, then each option as {@code --name=value}
     * @return 0 if everything was carried over, 1 if not, and 2 after an error
     */
    public static int run(String[] arguments, PrintStream out, PrintStream err) {
        try {
            return new ImportTool(arguments, out).run(new MosquittoConfig(Path.of(arguments[0])));
        } catch (UncheckedIOException e) {
            err.println("rmqttd: " + reason(e.getCause()));
            return 2;
        } catch (IOException | IllegalArgumentException e) {
            err.println("rmqttd: " + reason(e));
            return 2;
        }
    }

    private static String reason(Exception e) {
        return e instanceof FileSystemException || e instanceof UnknownHostException
                ? DiskFolder.reason((IOException) e)
                : e.getMessage();
    }

    private int run(MosquittoConfig config) throws IOException {
        Optional<Path> database = Optional.ofNullable(options.get("--db"))
                .map(Path::of)
                .or(config::persistenceFile)
                .filter(path -> !options.containsKey("--no-sessions") || !options.containsKey("--no-retained"));
        try (Persistence stored = database.flatMap(this::open).orElse(null)) {
            Conversion conversion = new Conversion(config, stored == null ? Set.of() : stored.clients.keySet(), output);
            write(output.files, output.directory);
            String url = options.getOrDefault(
                    "--from",
                    conversion.urls.stream()
                            .min(Comparator.comparing(each -> each.startsWith(UNIX)))
                            .orElse(""));
            if (stored != null && (options.containsKey("--db") || !isRunning(url))) {
                copyStored(stored, conversion, config);
            } else {
                if (!options.containsKey("--no-sessions")) {
                    database.ifPresent(path -> explainMissingSessions(path, stored != null));
                }
                if (!options.containsKey("--no-retained")) {
                    copyRetained(url).ifPresent(problem -> output.omissions.add("retained messages: " + problem));
                }
            }
        }
        print("Differences from Mosquitto:", output.notes);
        print("Not carried over:", output.omissions);
        out.println("With Mosquitto stopped, run: rmqttd -f " + output.directory.resolve("rmqtt.toml") + " --data-dir "
                + data);
        return output.omissions.isEmpty() ? 0 : 1;
    }

    private void print(String heading, Set<String> lines) {
        if (!lines.isEmpty()) {
            out.println(heading);
            lines.forEach(line -> out.println("  " + line));
        }
    }

    private Optional<Persistence> open(Path path) {
        try {
            return Files.notExists(path) ? Optional.empty() : Optional.of(Persistence.open(path));
        } catch (IOException e) {
            output.omissions.add("sessions: " + reason(e));
            return Optional.empty();
        }
    }

    private void explainMissingSessions(Path database, boolean isValid) {
        if (isValid) {
            output.omissions.add("sessions: Mosquitto is running, so " + database
                    + " is out of date; stop it and repeat this command");
        } else if (Files.notExists(database)) {
            output.omissions.add("sessions: " + database
                    + " does not exist; stop Mosquitto and repeat this command, or pass --db or --no-sessions");
        }
    }

    private static boolean isListening(String socketFile) {
        try (SocketChannel socket = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            socket.configureBlocking(false);
            socket.connect(UnixDomainSocketAddress.of(socketFile));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isRunning(String url) {
        if (url.startsWith(UNIX)) {
            return isListening(url.substring(UNIX.length()));
        }
        Matcher address = URL.matcher(url);
        if (!address.matches()) {
            return false;
        }
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.group(2), Integer.parseInt(address.group(3))), PROBE_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private void copyStored(Persistence stored, Conversion conversion, MosquittoConfig config) {
        ImportedJournal target = new ImportedJournal(data.resolve("sessions"));
        try {
            Path directory = target.begin();
            String copied;
            try (JournalFiller journal = new JournalFiller(directory)) {
                SessionCopy copy = new SessionCopy(stored, conversion, journal);
                if (!options.containsKey("--no-sessions")) {
                    copy.copySessions(config.global);
                }
                if (!options.containsKey("--no-retained")) {
                    copy.copyRetained();
                }
                copied = copy.finish(output);
            }
            target.complete(directory);
            out.println("Copied " + copied + " from " + stored.path + " to " + target.directory());
        } catch (IOException e) {
            output.omissions.add("sessions and retained messages: " + reason(e));
        }
    }

    /** A file that already has the right content is no conflict, so that the command can be repeated. */
    private void write(Map<String, byte[]> files, Path directory) throws IOException {
        Map<Path, byte[]> changed = new LinkedHashMap<>();
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            Path target = directory.resolve(file.getKey());
            if (Files.isRegularFile(target) && Arrays.equals(Files.readAllBytes(target), file.getValue())) {
                continue;
            }
            if (Files.exists(target, LinkOption.NOFOLLOW_LINKS) && !options.containsKey("--force")) {
                throw new IOException(target + " exists, so nothing was written; pass --force or another --out");
            }
            changed.put(target, file.getValue());
        }
        for (Map.Entry<Path, byte[]> file : changed.entrySet()) {
            OwnerFile.write(file.getKey(), file.getValue());
            out.println("Wrote " + file.getKey());
        }
    }

    /** Returns what went wrong. */
    private Optional<String> copyRetained(String url) throws IOException {
        Path journal = data.resolve("sessions");
        Matcher address = URL.matcher(url);
        if (!address.matches()) {
            return Optional.of("pass --from tcp://host:port or --from tls://host:port");
        }
        String username = options.get("--username");
        byte[] password = username == null ? null : password(username);
        String host = address.group(2);
        int port = Integer.parseInt(address.group(3));
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            try (RetainedReader reader = new RetainedReader(
                    address.group(1).equals("tls") ? secure(socket, host) : socket, username, password)) {
                RetainedCopy copy = new RetainedCopy(reader, journal);
                new ImportedJournal(journal).complete(journal);
                out.println("Copied " + copy.count() + " retained messages from " + url + " to " + journal);
                return copy.doubt();
            }
        } catch (IOException e) {
            return Optional.of("cannot copy from " + url + ": " + reason(e));
        }
    }

    private static byte[] password(String username) throws IOException {
        if (System.console() != null) {
            char[] typed = System.console().readPassword("Password of %s: ", username);
            return typed == null ? null : new String(typed).getBytes(UTF_8);
        }
        String line = new BufferedReader(new InputStreamReader(System.in, UTF_8)).readLine();
        return line == null ? null : line.getBytes(UTF_8);
    }

    private Socket secure(Socket socket, String host) throws IOException {
        String certificate = options.get("--cert");
        KeyMaterial own = certificate == null
                ? null
                : KeyMaterial.read(Path.of(certificate), Path.of(options.getOrDefault("--key", certificate)), "");
        Path authorities = options.containsKey("--cafile") ? Path.of(options.get("--cafile")) : null;
        return ClientTls.contextWithPublicRoots(authorities, own)
                .getSocketFactory()
                .createSocket(socket, host, socket.getPort(), true);
    }
}
