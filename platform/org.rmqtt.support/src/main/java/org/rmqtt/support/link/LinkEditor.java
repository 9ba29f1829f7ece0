package org.rmqtt.support.link;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.support.digest.Sha256;
import org.rmqtt.support.link.LinkSetup.NameInUseException;
import org.rmqtt.support.toml.Canonical;

/** Adds and removes the tables of {@code rmqtt-link}. Callers take turns. An invalid request throws an {@link IllegalArgumentException}. */
final class LinkEditor {
    private static final String PID = KeyCatalog.pid(LinkIds.PLUGIN);

    private static final String LINKS = "links";
    private static final String GRANTS = "grants";
    private static final int SECRET_BYTES = 32;

    /** The keys that a site's file decides, also by omitting them. A replaced link keeps its other keys. */
    private static final List<String> FROM_HUB =
            List.of("enable", "username", "password", "in", "out", "root_cert", "root_cert_pem", "public_roots");

    private final LinkStore store;
    private final List<String> summary = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /** A table of {@code links} or {@code grants}. */
    private record Entry(String list, int index, Map<String, Object> values) {
        boolean isEnabled() {
            return !"false".equals(String.valueOf(values.get("enable")));
        }

        /** The changes of its keys, with their full paths. */
        Map<String, Object> changes(Map<String, Object> keys) {
            Map<String, Object> changes = new LinkedHashMap<>();
            keys.forEach((key, value) -> {
                if (value != null || values.containsKey(key)) {
                    changes.put(list + "." + index + "." + key, value);
                }
            });
            return changes;
        }
    }

    /** For one request. */
    LinkEditor(LinkStore store) {
        this.store = store;
    }

    List<String> summary() {
        return List.copyOf(summary);
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Creates a grant, or replaces its secret. */
    LinkSetup.Granted add(LinkSetup.Request request) throws IOException {
        HubEndpoint hub = HubEndpoint.of(store, request.server(), request.ca(), warnings);
        requireValid(LINKS, "server", hub.server());
        String secret = newSecret();
        Map<String, Object> keys = new LinkedHashMap<>();
        keys.put("name", request.name());
        keys.put("secret_hash", "sha256:" + Sha256.hex(secret));
        keys.put("in", request.in());
        keys.put("out", request.out());
        keys.put("prefix", request.prefix());
        keys.put("tenant", request.tenant());
        keys.values().removeIf(value -> value.equals(List.of()));
        keys.remove("prefix", "");
        keys.remove("tenant", "");
        keys.forEach((key, value) -> requireValid(GRANTS, key, value));
        boolean isNew = named(store.properties().getOrDefault(PID, Map.of()), GRANTS, request.name())
                .findAny()
                .isEmpty();
        Optional<String> backlog = isNew ? store.backlog(LinkIds.PLUGIN, request.name()) : Optional.empty();
        Map<String, Object> grant = new LinkedHashMap<>();
        String place = store.change(
                LinkIds.PLUGIN,
                values -> {
                    Entry entry = entryFor(values, GRANTS, request.name());
                    if (!entry.values.isEmpty() && !request.replaces()) {
                        throw new NameInUseException("a grant named " + request.name()
                                + " exists; choose another name, or replace its secret (--replace)");
                    }
                    grant.putAll(entry.values);
                    grant.putAll(keys);
                    if (!grant.containsKey("in") && !grant.containsKey("out")) {
                        throw new IllegalArgumentException("a link requires topics: give the filters that the site"
                                + " may send (--in), those that it may receive (--out), or both");
                    }
                    if (entry.values.containsKey("username")) {
                        warnings.add("the grant no longer belongs to the user " + entry.values.get("username")
                                + ", whose access rules and tenant therefore no longer apply to the link");
                    }
                    keys.put("username", null);
                    keys.put("enable", null);
                    return entry.changes(keys);
                },
                warnings);
        backlog.ifPresent(queue -> warnings.add("the site cannot connect while the queue of any removed grant named "
                + request.name() + " has messages: " + queue + ". Purge it with DELETE /api/v1/bridges/"
                + LinkIds.PLUGIN + "/" + request.name() + "/queue, or send it to this site with PUT /api/v1/bridges/"
                + LinkIds.PLUGIN + "/" + request.name() + "/resume"));
        List<String> in = filters(grant.getOrDefault("in", List.of()));
        List<String> out = filters(grant.getOrDefault("out", List.of()));
        summary.add("Granted the link " + request.name() + " in " + place);
        summary.add("  server:        " + hub.server());
        summary.add("  from the site: " + mounted(in, grant));
        summary.add("  to the site:   " + mounted(out, grant));
        startPlugin();
        return new LinkSetup.Granted(
                hub.server(), SiteFile.write(request.name(), hub, secret, out, in), summary(), warnings());
    }

    private static List<String> filters(Object value) {
        if (value instanceof Object[] array) {
            return Stream.of(array).map(String::valueOf).toList();
        }
        return value instanceof List<?> list
                ? list.stream().map(String::valueOf).toList()
                : List.of();
    }

    private static String mounted(List<String> filters, Map<String, Object> grant) {
        Object prefix = grant.getOrDefault("prefix", "");
        return filters.isEmpty()
                ? "nothing"
                : String.join(", ", filters) + (prefix.equals("") ? "" : " (here below " + prefix + ")");
    }

    /** Adds the link of a site's file. Repeating that changes nothing. */
    void join(String fileName, String text, boolean replaces) throws IOException {
        Map<String, Object> link = SiteFile.read(fileName, text, (key, value) -> requireValid(LINKS, key, value));
        String name = String.valueOf(link.get("name"));
        Map<String, Object> keys = new LinkedHashMap<>(link);
        FROM_HUB.forEach(key -> keys.putIfAbsent(key, null));
        Map<String, Object> before = store.properties().getOrDefault(PID, Map.of());
        if (isInForce(entryFor(before, LINKS, name).changes(keys), before)) {
            summary.add("The configuration already has the link " + name);
            startPlugin();
            return;
        }
        String place = store.change(
                LinkIds.PLUGIN,
                values -> {
                    Entry entry = entryFor(values, LINKS, name);
                    if (!entry.values.isEmpty() && !replaces) {
                        throw new NameInUseException("a link named " + name
                                + " exists; to give it the settings of this file, add --replace");
                    }
                    return entry.changes(keys);
                },
                warnings);
        summary.add("Added the link " + name + " to " + link.get("server") + " in " + place);
        startPlugin();
    }

    private static boolean isInForce(Map<String, Object> changes, Map<String, Object> values) {
        return changes.entrySet().stream()
                .allMatch(change -> change.getValue() != null
                        && values.containsKey(change.getKey())
                        && Canonical.of(change.getValue()).equals(Canonical.of(values.get(change.getKey()))));
    }

    /** Removes a link or a grant. */
    void remove(String name) throws IOException {
        String place = store.remove(
                LinkIds.PLUGIN,
                name,
                values -> {
                    Map<String, Object> changes = new LinkedHashMap<>();
                    Stream.of(LINKS, GRANTS)
                            .flatMap(list -> named(values, list, name))
                            .forEach(entry -> entry.values
                                    .keySet()
                                    .forEach(key -> changes.put(entry.list + "." + entry.index + "." + key, null)));
                    if (changes.isEmpty()) {
                        throw new IllegalArgumentException("there is no link or grant named " + name);
                    }
                    return changes;
                },
                warnings);
        summary.add("Removed the link " + name + " from " + place);
    }

    private static SortedMap<Integer, Map<String, Object>> tables(Map<String, Object> values, String list) {
        Pattern inList = Pattern.compile(list + "\\.(\\d{1,9})\\.(.+)");
        SortedMap<Integer, Map<String, Object>> tables = new TreeMap<>();
        values.forEach((path, value) -> {
            Matcher parts = inList.matcher(path);
            if (parts.matches()) {
                tables.computeIfAbsent(Integer.valueOf(parts.group(1)), index -> new TreeMap<>())
                        .put(parts.group(2), value);
            }
        });
        return tables;
    }

    private static Stream<Entry> named(Map<String, Object> values, String list, String name) {
        return tables(values, list).entrySet().stream()
                .filter(table -> name.equals(String.valueOf(table.getValue().get("name"))))
                .map(table -> new Entry(list, table.getKey(), table.getValue()));
    }

    /** The table with this name, or else an empty one at the end of the list. */
    private static Entry entryFor(Map<String, Object> values, String list, String name) {
        boolean isGrant = list.equals(GRANTS);
        if (named(values, isGrant ? LINKS : GRANTS, name).anyMatch(Entry::isEnabled)) {
            throw new NameInUseException(
                    isGrant
                            ? "this broker dials a link named " + name + "; choose another name"
                            : "this broker grants a link named " + name
                                    + "; run this command at the site, or select the site's rmqtt.toml with -f");
        }
        SortedMap<Integer, Map<String, Object>> tables = tables(values, list);
        return named(values, list, name)
                .filter(Entry::isEnabled)
                .findFirst()
                .or(() -> named(values, list, name).findFirst())
                .orElseGet(() -> new Entry(list, tables.isEmpty() ? 0 : tables.lastKey() + 1, Map.of()));
    }

    private void requireValid(String list, String key, Object value) {
        String table = list + ".0.";
        try {
            store.requireValid(LinkIds.PLUGIN, table + key, value);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(String.valueOf(e.getMessage()).replace(table, ""), e);
        }
    }

    /** The table has been saved, so a failure here must not cost the caller the secret. */
    private void startPlugin() {
        try {
            store.startPlugin(LinkIds.PLUGIN);
        } catch (IOException | IllegalArgumentException e) {
            warnings.add("failed to start rmqtt-link; add it to plugins.default_startups: " + e.getMessage());
        }
    }

    private static String newSecret() {
        byte[] random = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }
}
