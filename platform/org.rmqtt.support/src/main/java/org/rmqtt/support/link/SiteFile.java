package org.rmqtt.support.link;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.rmqtt.support.toml.TomlFile;
import org.rmqtt.support.toml.TomlLiteral;

/** The file that the accepting side hands to a site: a {@code rmqtt-link.toml} with one link. */
final class SiteFile {
    private static final String TABLE = "links.0.";

    private SiteFile() {}

    /** The filters are those of the site. */
    static String write(String name, HubEndpoint hub, String secret, List<String> in, List<String> out) {
        StringBuilder text = new StringBuilder("""
                # One site's side of a link. This file contains the link's secret. At the site, run: rmqttd link join FILE
                # Or save it there as plugins/rmqtt-link.toml, and add "rmqtt-link" to plugins.default_startups.
                [[links]]
                """);
        text.append(line("name", name)).append(line("server", hub.server())).append(line("password", secret));
        text.append(in.isEmpty() ? "" : line("in", in)).append(out.isEmpty() ? "" : line("out", out));
        if (!hub.trust().pem().isEmpty()) {
            text.append(line("public_roots", hub.trust().publicRoots()));
            text.append("root_cert_pem = \"\"\"\n").append(hub.trust().pem()).append("\"\"\"\n");
        }
        return text.toString();
    }

    private static String line(String key, Object value) {
        return key + " = " + TomlLiteral.of(value) + "\n";
    }

    /**
     * The keys of the file's link.
     *
     * @param check throws an {@link IllegalArgumentException} for an invalid key or value
     * @throws IllegalArgumentException with the file, the line and the cause
     */
    static Map<String, Object> read(String fileName, String text, BiConsumer<String, Object> check) {
        TomlFile file = TomlFile.parse(fileName, text);
        Map<String, Object> link = new LinkedHashMap<>();
        file.values().forEach((path, value) -> {
            if (!path.startsWith(TABLE)) {
                throw new IllegalArgumentException(file.at(path) + ": unexpected key " + path
                        + ": the file must have one [[links]] table and nothing else");
            }
            String key = path.substring(TABLE.length());
            try {
                check.accept(key, value);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(file.at(path) + ": " + e.getMessage(), e);
            }
            link.put(key, value instanceof String string ? string.replace("\r\n", "\n") : value);
        });
        for (String key : List.of("name", "server")) {
            if (!link.containsKey(key)) {
                throw new IllegalArgumentException(
                        fileName + " has no [[links]] table with a " + key + "; use the file from rmqttd link add");
            }
        }
        return link;
    }
}
