package org.rmqtt.auth.file;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.api.security.support.Template;
import org.rmqtt.support.toml.FileText;

/** Mosquitto's {@code acl_file}. Immutable. */
final class AclFile {
    private static final Pattern PLACEHOLDERS = Pattern.compile("%[cu]");
    private static final Set<String> ACCESSES = Set.of("read", "write", "readwrite", "deny");

    /** The lines before the first {@code user}. */
    private final List<Line> anonymous = new ArrayList<>();

    private final Map<String, List<Line>> byUser = new HashMap<>();
    private final List<Line> patterns = new ArrayList<>();
    private final String name;

    private record Line(int number, String access, String filter) {
        boolean denies() {
            return access.equals("deny");
        }
    }

    /** Parses a file; an {@link IllegalArgumentException} names the first invalid line. */
    AclFile(Path path, String text) {
        name = String.valueOf(path.getFileName());
        List<Line> section = anonymous;
        int number = 0;
        for (String line : text.lines().map(String::strip).toList()) {
            number++;
            String[] words = line.split("[ \\t]+", 2);
            try {
                if (line.isEmpty() || line.startsWith("#")) {
                    continue;
                } else if (FileText.isForeign(line)) {
                    throw new IllegalArgumentException("the encoding is unknown; save the file as UTF-8");
                } else if (words.length < 2 || !words[0].matches("user|topic|pattern")) {
                    throw new IllegalArgumentException(
                            "expected user NAME, topic [ACCESS] TOPIC or pattern [ACCESS] TOPIC");
                } else if (words[0].equals("user")) {
                    section = byUser.computeIfAbsent(words[1], user -> new ArrayList<>());
                } else {
                    (words[0].equals("topic") ? section : patterns).add(parse(number, words[1]));
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(path + ":" + number + ": " + e.getMessage(), e);
            }
        }
        Comparator<Line> denialsFirst = Comparator.comparing(line -> !line.denies());
        Stream.concat(Stream.of(anonymous, patterns), byUser.values().stream())
                .forEach(lines -> lines.sort(denialsFirst));
    }

    private static Line parse(int number, String rest) {
        String[] words = rest.split("[ \\t]+", 2);
        if (words.length == 2 && !ACCESSES.contains(words[0])) {
            throw new IllegalArgumentException("the access must be read, write, readwrite or deny");
        }
        String filter = words[words.length - 1];
        if (!Topics.isValidFilter(filter)) {
            throw new IllegalArgumentException("'" + filter + "' is not a valid topic filter");
        }
        return new Line(number, words.length == 2 ? words[0] : "readwrite", filter);
    }

    /** The lines that decide about reading or writing for a client, in their order, with the placeholders filled in. */
    private List<Line> linesOf(ClientInfo client, String access) {
        String user = client.username();
        boolean isVerified = user != null && client.isUsernameVerified();
        List<Line> lines = new ArrayList<>(byUser.getOrDefault(user, List.of()));
        if (!isVerified) {
            // a claimed name only restricts the client
            lines.removeIf(line -> !line.denies());
            lines.addAll(anonymous);
        }
        if (!Topics.hasWildcard(client.clientId()) && (user == null || !Topics.hasWildcard(user))) {
            for (Line pattern : patterns) {
                String filter = (pattern.denies() ? user == null : !isVerified) && pattern.filter.contains("%u")
                        ? null
                        : new Template(pattern.filter, PLACEHOLDERS).filter(client, !pattern.denies());
                if (filter != null) {
                    lines.add(new Line(pattern.number, pattern.access, filter));
                }
            }
        }
        lines.removeIf(line -> !line.denies() && !line.access.contains(access));
        return lines;
    }

    private static Line firstMatch(List<Line> lines, String topic) {
        for (Line line : lines) {
            if (Topics.matches(line.filter, topic)) {
                return line;
            }
        }
        return null;
    }

    Verdict.Known publish(ClientInfo client, String topic) {
        Line line = firstMatch(linesOf(client, "write"), topic);
        return line == null
                ? new Verdict.Known(false, "no line of " + name + " allows it", false, Verdict.UNTIL_CHANGE)
                : new Verdict.Known(!line.denies(), "line " + line.number + " of " + name, false, Verdict.UNTIL_CHANGE);
    }

    Predicate<String> readable(ClientInfo client) {
        List<Line> lines = List.copyOf(linesOf(client, "read"));
        return topic -> {
            Line line = firstMatch(lines, topic);
            return line != null && !line.denies();
        };
    }
}
