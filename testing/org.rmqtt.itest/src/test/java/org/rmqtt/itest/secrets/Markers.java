package org.rmqtt.itest.secrets;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Unique strings that stand for credentials. Each belongs to one named server, or to none. */
final class Markers implements AutoCloseable {
    static final String NO_SERVER = "";

    private static final Pattern MARKER = Pattern.compile("hush(\\d{4})");
    private static final Pattern PLACEHOLDER = Pattern.compile("([@#])\\{([\\w-]*)}");
    private static final int CONTEXT_CHARS = 80;

    private final Map<String, RecordingServer> servers = new TreeMap<>();
    private final List<String> owners = new ArrayList<>();
    private final Map<String, String> leaks = new TreeMap<>();

    /** It is long enough for every kind of key. */
    String create(String server) {
        owners.add(server);
        return "hush%04d".formatted(owners.size() - 1) + "x".repeat(24);
    }

    RecordingServer server(String name) {
        return servers.computeIfAbsent(name, any -> new RecordingServer(name.contains("nats")));
    }

    /** Replaces each {@code @{name}} with the address of that server, and each {@code #{name}} with a new marker for it. */
    String fill(String template) {
        return PLACEHOLDER
                .matcher(template)
                .replaceAll(found ->
                        found.group(1).equals("@") ? server(found.group(2)).address() : create(found.group(2)));
    }

    static boolean isIn(String text) {
        return MARKER.matcher(text).find();
    }

    /** Records each marker in a text that must have none. */
    void search(String where, String text) {
        search(where, text, false);
    }

    private void search(String where, String text, boolean isServer) {
        for (Matcher found = MARKER.matcher(text); found.find(); ) {
            String owner = owners.get(Integer.parseInt(found.group(1)));
            if (!isServer || !owner.equals(where)) {
                leaks.putIfAbsent(
                        where + " has " + found.group() + " of '" + owner + "'",
                        text.substring(Math.max(0, found.start() - CONTEXT_CHARS), found.end())
                                .replaceAll("\\P{Print}", " "));
            }
        }
    }

    /** What the searches have found, and what servers have received of each other's markers. */
    List<String> leaks() {
        servers.forEach((name, server) -> search(name, server.received(), true));
        return leaks.entrySet().stream()
                .map(leak -> leak.getKey() + ": " + leak.getValue())
                .toList();
    }

    @Override
    public void close() throws IOException {
        for (RecordingServer server : servers.values()) {
            server.close();
        }
    }
}
