package org.rmqtt.config.load;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.key.CorePlugins;
import org.rmqtt.config.key.Declaration;
import org.rmqtt.config.key.ListenerPath;
import org.rmqtt.config.key.Nearest;
import org.rmqtt.config.key.Paths;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.RuleLists;
import org.rmqtt.config.key.Section;
import org.rmqtt.config.load.Findings.Where;
import org.rmqtt.config.load.Problem.Severity;
import org.rmqtt.config.load.Value.Source;
import org.rmqtt.support.toml.TomlFile;

/** The resolver: a pure function from all sources to the value and the source of each key. {@link Source} has the precedence. */
public final class Loader {
    private static final String LISTENER = "listener";
    private static final String EVERYWHERE = "0.0.0.0:1883";

    private static final String RUN_TIME_CHANGE = "run-time change";

    /** RMQTT accepts this key, and overwrites its value. */
    private static final DeclaredKey LISTENER_NAME = DeclaredKey.ignored("name", "a listener is named after its table");

    /** RMQTT's name for {@code http.laddr} in the file of a shipped plug-in. */
    private static final String HTTP_ADDRESS = "http_laddr";

    private final Sources sources;
    private final PluginCatalog catalog;
    private final Map<String, Map<String, Value>> values = new LinkedHashMap<>();
    private final Findings findings = new Findings();

    /** Where each listener is named first, the closed ones too. */
    private final Map<String, Where> listeners = new LinkedHashMap<>();

    /** Those with an address, a wrong one too. */
    private final Set<String> addressed = new HashSet<>();

    /** The values of {@code listener.defaults}, by key. */
    private final Map<String, Value> inherited = new LinkedHashMap<>();

    /** Where the keys of each plug-in stand. */
    private final Map<String, Map<String, Where>> keys = new LinkedHashMap<>();

    /** The stored secrets that are reported as unusable, as {@code PID/key}. */
    private final Set<String> unusableSecrets = new HashSet<>();

    private Loader(Sources sources, PluginCatalog catalog) {
        this.sources = sources;
        this.catalog = catalog;
    }

    /** Loads; what is wrong is among the problems. */
    public static Loaded load(Sources sources, PluginCatalog catalog) {
        Loader loader = new Loader(sources, catalog);
        loader.defaults();
        loader.files();
        loader.environment();
        loader.commandLine();
        Map<String, Map<String, Value>> configured = loader.configured();
        Overrides overrides = loader.overrides(Loaded.properties(configured));
        loader.configure(catalog.configured(loader.listed()));
        List<Loaded.BuiltInRules> builtIn = loader.builtInRules();
        PluginFiles.check(sources, catalog, loader.listed(), builtIn, loader.findings);
        loader.keys.keySet().forEach(loader::checkAsWhole);
        catalog.main().values().forEach(loader::checkAsWhole);
        loader.listeners();
        loader.http();
        loader.log();
        Map<String, Object> inherited = new LinkedHashMap<>();
        loader.inherited.forEach((key, value) -> inherited.put(key, value.value()));
        return new Loaded(loader.values, loader.findings.inOrder(), builtIn, configured, overrides, inherited);
    }

    private void defaults() {
        put("org.rmqtt.node", "id", 1, Source.DEFAULT);
        put("org.rmqtt.log", "to", "console", Source.DEFAULT);
        put(Catalog.PLUGINS_PID, "default_startups", new String[0], Source.DEFAULT);
        put(Catalog.HTTP_PID, "laddr", "127.0.0.1:6060", Source.DEFAULT);
        configure(DefaultPlugins.FIRST);
        configure(DefaultPlugins.SECURITY);
        configure(catalog.configured(List.of()));
    }

    /** A component that requires a configuration never starts before its file is read, but needs one without a file too. */
    private void configure(List<String> plugins) {
        plugins.forEach(plugin -> values.putIfAbsent(KeyCatalog.pid(plugin), new LinkedHashMap<>()));
    }

    private void put(String pid, String property, Object value, Source source) {
        put(pid, property, value, source, "");
    }

    private void put(String pid, String property, Object value, Source source, String location) {
        values.computeIfAbsent(pid, p -> new LinkedHashMap<>())
                .compute(property, (same, overridden) -> new Value(value, source, location, overridden));
    }

    private void files() {
        for (TomlFile file : sources.main()) {
            findings.nextSource();
            file.values().forEach((path, raw) -> main(path, raw, Source.FILE, findings.at(file, path)));
        }
        sources.plugins().forEach((plugin, files) -> {
            for (TomlFile file : files) {
                findings.nextSource();
                file.values()
                        .forEach(
                                (path, raw) -> plugin(plugin, path, raw, Source.FILE, part -> findings.at(file, part)));
                switchTables(plugin, file);
            }
        });
    }

    /** An empty table has no value of its own, so the defaults of its keys stand for it. */
    private void switchTables(String plugin, TomlFile file) {
        Section known = catalog.of(plugin);
        for (String table : known == null ? List.<String>of() : known.schema().switchTables()) {
            for (DeclaredKey key : known.keys()) {
                boolean isImplied =
                        key.name().startsWith(table + ".") && file.places().isEmptyTable(table);
                if (isImplied && !properties(plugin).containsKey(key.name())) {
                    put(known.pid(), key.name(), key.absent(), Source.FILE, file.name());
                }
            }
        }
    }

    // ---- rmqtt.toml

    private void main(String path, Object raw, Source source, Where where) {
        int dot = path.indexOf('.');
        String first = dot < 0 ? path : path.substring(0, dot);
        String rest = dot < 0 ? "" : path.substring(dot + 1);
        if (first.equals(LISTENER)) {
            listener(path, rest, raw, source, where);
            return;
        }
        if (path.equals("node.id") && raw.equals("auto")) {
            // the launcher supplies the id
            return;
        }
        if (path.equals("node.id")
                && raw.toString().equals("0")
                && (sources.commandLine().containsKey(path)
                        || sources.environment().containsKey("RMQTT_NODE_ID"))) {
            // RMQTT's way to say that each node is given its own
            return;
        }
        Section section = catalog.main().get(first);
        DeclaredKey key = section == null ? null : section.key(rest);
        if (key == null) {
            unknown(unknownKey(path, mainPaths()), where, false);
        } else {
            take(section.pid(), key, path, raw, source, where);
        }
    }

    private void listener(String path, String rest, Object raw, Source source, Where where) {
        if (rest.startsWith(ListenerPath.DEFAULTS)) {
            listenerDefault(path, rest.substring(ListenerPath.DEFAULTS.length()), raw, source, where);
            return;
        }
        ListenerPath parts = ListenerPath.of(rest).orElse(null);
        if (parts == null) {
            unknown("unknown key " + path + "; expected listener.<kind>.<name>.<key>", where, true);
            return;
        }
        String name = parts.kind() + "." + parts.name();
        if (!Catalog.LISTENER_KINDS.contains(parts.kind())) {
            String kinds = String.join(", ", Catalog.LISTENER_KINDS);
            unknown("unknown key " + path + "; the kind of a listener is one of " + kinds, where, true);
        } else {
            String pid = Catalog.LISTENER_PID + "~" + name;
            listeners.putIfAbsent(name, where);
            values.computeIfAbsent(pid, p -> new LinkedHashMap<>());
            DeclaredKey key = parts.key().equals(LISTENER_NAME.name())
                    ? LISTENER_NAME
                    : catalog.listener().key(parts.key());
            if (key == null) {
                List<String> known = catalog.listener().keys().stream()
                        .map(other -> LISTENER + "." + name + "." + other.name())
                        .toList();
                unknown(unknownKey(path, known), where, true);
            } else {
                take(pid, key, path, raw, source, where);
                if (key.name().equals("addr")) {
                    addressed.add(name);
                }
            }
        }
    }

    private void listenerDefault(String path, String name, Object raw, Source source, Where where) {
        DeclaredKey key = catalog.listener().key(name);
        if (key == null) {
            String prefix = LISTENER + "." + ListenerPath.DEFAULTS;
            List<String> known = catalog.listener().keys().stream()
                    .map(other -> prefix + other.name())
                    .toList();
            unknown(unknownKey(path, known), where, true);
        } else if (key.name().equals("addr")) {
            findings.add(Severity.ERROR, where, path + " is not allowed: each listener needs its own address");
        } else {
            convert(key, path, raw, where)
                    .ifPresent(value -> inherited.compute(
                            key.name(), (same, overridden) -> new Value(value, source, where.text(), overridden)));
        }
    }

    private void take(String pid, DeclaredKey key, String path, Object raw, Source source, Where where) {
        if (source == Source.RUN_TIME && key.acts() && KeyCatalog.isSecret(path)) {
            takeStoredSecret(pid, key, path, raw, where);
        } else if (path.equals("console.password") && raw instanceof Number) {
            // the key's own name does not tell it from the password of another server, which may be a number
            findings.add(Severity.ERROR, where, path + " = ...: it must be a string; put it in quotes");
        } else {
            convert(key, path, raw, where).ifPresent(value -> put(pid, key.name(), value, source, where.text()));
        }
    }

    /**
     * An override was valid when it was stored, but an earlier release may have had weaker rules. An invalid one must neither prevent the
     * start nor give way to the secret that it has replaced, so its component gets it, and refuses it.
     */
    private void takeStoredSecret(String pid, DeclaredKey key, String path, Object raw, Where where) {
        Object value = raw;
        try {
            value = key.convert(raw);
        } catch (IllegalArgumentException e) {
            findings.add(Severity.FLAW, where, path + " is unusable: " + e.getMessage());
            unusableSecrets.add(pid + "/" + path);
        }
        put(pid, key.name(), value, Source.RUN_TIME, where.text());
    }

    /** Empty if the key has no effect or the value is invalid, which is reported. */
    private Optional<Object> convert(DeclaredKey key, String path, Object raw, Where where) {
        if (!key.acts()) {
            findings.add(Severity.WARNING, where, path + " has no effect: " + key.whyIgnored());
            return Optional.empty();
        }
        try {
            Object value = key.convert(raw);
            if (KeyCatalog.isSecret(path) && raw instanceof String text && text.contains("${ENV:")) {
                String cause = ": ${ENV:NAME} is not expanded here; set the key with an RMQTT_ environment variable";
                findings.add(Severity.FLAW, where, path + cause);
            }
            return Optional.of(value);
        } catch (IllegalArgumentException e) {
            // a URL may carry credentials
            Object shown =
                    KeyCatalog.isSecret(path, raw) || String.valueOf(raw).matches("(?s).*://.*[@?].*") ? "..." : raw;
            findings.add(Severity.ERROR, where, path + " = " + shown + ": " + e.getMessage());
            return Optional.empty();
        }
    }

    private static String unknownKey(String path, List<String> known) {
        return "unknown key " + path + Nearest.hint(path, known);
    }

    /**
     * An unknown security setting may be meant to keep someone out, so it is an error. A stored run-time change is exempt: it was
     * valid when it was made, and only a running broker can remove it.
     */
    private void unknown(String text, Where where, boolean isSecurity) {
        if (isSecurity && !where.text().equals(RUN_TIME_CHANGE)) {
            findings.add(Severity.ERROR, where, text);
        } else {
            findings.addUnknownKey(where, text);
        }
    }

    private boolean isSecurity(String plugin) {
        return catalog.declaration(plugin).filter(Declaration::isSecurity).isPresent();
    }

    private List<String> mainPaths() {
        List<String> paths = new ArrayList<>();
        catalog.main().forEach((name, section) -> section.keys().forEach(key -> paths.add(name + "." + key.name())));
        return paths;
    }

    // ---- files of plug-ins

    private void rules(
            String plugin,
            MoreKeys.RuleList key,
            String path,
            Object raw,
            Source source,
            Function<String, Where> places) {
        try {
            // a table in the list has made keys of its own
            String[] rules = RuleLists.texts(key, path.equals(key.name()) ? raw : null);
            for (int i = 0; i < rules.length; i++) {
                keys.get(plugin).put(path + "." + i, places.apply(path + "." + i));
            }
            put(KeyCatalog.pid(plugin), path, rules, source, places.apply(path).text());
        } catch (IllegalArgumentException e) {
            findings.add(Severity.ERROR, places.apply(path), e.getMessage());
        }
    }

    private void plugin(String plugin, String path, Object raw, Source source, Function<String, Where> places) {
        Where where = places.apply(path);
        Optional<String> mainPath = CorePlugins.mainPath(plugin, path);
        if (mainPath.isPresent()) {
            main(mainPath.get(), raw, source, where);
            return;
        }
        keys.computeIfAbsent(plugin, any -> new LinkedHashMap<>()).put(path, where);
        Section known = catalog.of(plugin);
        for (MoreKeys.RuleList list : ruleLists(plugin)) {
            if ((path + ".").startsWith(list.name() + ".")) {
                rules(plugin, list, path, raw, source, places);
                return;
            }
        }
        if (known == null || known.schema().expandsVariables()) {
            // the plug-in converts it; checkAsWhole finds what is wrong
            put(KeyCatalog.pid(plugin), path, Section.plain(raw), source, where.text());
            return;
        }
        DeclaredKey key = known.key(path);
        if (key == null) {
            unknown(unknownKey(path, known.schema().beside(path)), where, isSecurity(plugin));
        } else {
            take(known.pid(), key, path, raw, source, where);
        }
    }

    private List<MoreKeys.RuleList> ruleLists(String plugin) {
        Section known = catalog.of(plugin);
        return known == null ? List.of() : known.schema().ruleLists();
    }

    /** Sets the rule lists that no source has set to their built-in rules. */
    private List<Loaded.BuiltInRules> builtInRules() {
        Set<String> plugins = new LinkedHashSet<>(DefaultPlugins.FIRST);
        plugins.addAll(Loaded.started(values, catalog));
        plugins.addAll(sources.plugins().keySet());
        List<Loaded.BuiltInRules> applied = new ArrayList<>();
        for (String plugin : plugins) {
            for (MoreKeys.RuleList list : ruleLists(plugin)) {
                if (list.builtIn().length > 0 && !properties(plugin).containsKey(list.name())) {
                    put(KeyCatalog.pid(plugin), list.name(), list.builtIn(), Source.DEFAULT);
                    applied.add(new Loaded.BuiltInRules(plugin, list));
                }
            }
        }
        return applied;
    }

    /** What this finds in the file of a plug-in that is not to start keeps no broker from starting. */
    private void checkAsWhole(String plugin) {
        Section known = catalog.of(plugin);
        if (known == null || !known.schema().needsReading()) {
            return;
        }
        boolean isStarted = Loaded.started(values, catalog).contains(plugin);
        for (Finding found : known.schema().read(properties(plugin)).findings()) {
            if (unusableSecrets.contains(known.pid() + "/" + found.path())) {
                continue;
            }
            Where where = where(plugin, found.path());
            switch (found.kind()) {
                case INVALID -> findings.add(isStarted ? Severity.ERROR : Severity.WARNING, where, found.text());
                case FLAW -> findings.add(Severity.FLAW, where, found.text());
                case UNUSABLE -> findings.add(isStarted ? Severity.FLAW : Severity.WARNING, where, found.text());
                case WARNING -> findings.add(Severity.WARNING, where, found.text());
                case UNKNOWN -> unknown(known.explain(found), where, isSecurity(plugin));
                case IGNORED -> {
                    if (isStarted) {
                        findings.add(Severity.WARNING, where, found.text());
                    }
                }
            }
        }
    }

    /** No check of a section of {@code rmqtt.toml} keeps a broker from starting. */
    private void checkAsWhole(Section section) {
        if (section.component().checks().isEmpty()) {
            return;
        }
        Map<String, Value> own = values.getOrDefault(section.pid(), Map.of());
        Map<String, Object> properties = new LinkedHashMap<>();
        own.forEach((key, value) -> properties.put(key, value.value()));
        for (Finding found : section.component().read(properties).findings()) {
            String location =
                    own.containsKey(found.path()) ? own.get(found.path()).location() : "configuration";
            findings.add(Severity.FLAW, findings.at(location), found.text());
        }
    }

    private List<String> listed() {
        return List.of((String[])
                values.get(Catalog.PLUGINS_PID).get("default_startups").value());
    }

    private Map<String, Object> properties(String plugin) {
        Map<String, Object> properties = new LinkedHashMap<>();
        values.getOrDefault(KeyCatalog.pid(plugin), Map.of())
                .forEach((path, value) -> properties.put(path, value.value()));
        return properties;
    }

    /** A table stands where its first key does, and a key that is not set where its table does. */
    private Where where(String plugin, String path) {
        Map<String, Where> places = keys.get(plugin);
        if (places.containsKey(path)) {
            return places.get(path);
        }
        return places.keySet().stream()
                .filter(key -> path.isEmpty() || key.startsWith(path + "."))
                .findFirst()
                .map(places::get)
                .orElseGet(() -> where(plugin, path.substring(0, Math.max(0, path.lastIndexOf('.')))));
    }

    // ---- environment and command line

    private void environment() {
        findings.nextSource();
        Map<String, List<String>> plugins = new LinkedHashMap<>();
        sources.plugins()
                .forEach((plugin, files) -> plugins.put(
                        plugin,
                        files.stream()
                                .flatMap(file -> file.values().keySet().stream())
                                .toList()));
        Environment environment = new Environment(mainPaths(), List.copyOf(listeners.keySet()), plugins, catalog);
        for (Environment.Setting setting : environment.read(sources.environment())) {
            Where where = findings.at("environment variable " + setting.variable());
            if (setting.plugin() == null) {
                main(setting.path(), setting.value(), Source.ENVIRONMENT, where);
            } else if (setting.plugin().isEmpty()) {
                findings.add(Severity.WARNING, where, "ignored: no plug-in of that name has a configuration file");
            } else {
                plugin(setting.plugin(), setting.path(), setting.value(), Source.ENVIRONMENT, part -> where);
            }
        }
    }

    private void commandLine() {
        findings.nextSource();
        sources.commandLine().forEach((path, value) -> {
            Where where = findings.at("command line");
            if (path.contains(".")) {
                main(path, value, Source.COMMAND_LINE, where);
                return;
            }
            // an option such as --node-grpc-addrs is for each cluster plug-in that has its key
            catalog.shippedPlugins().stream()
                    .filter(DefaultPlugins::isNodeLocal)
                    .map(catalog::of)
                    .filter(section -> section.key(path) != null)
                    .forEach(
                            section -> take(section.pid(), section.key(path), path, value, Source.COMMAND_LINE, where));
        });
    }

    // ---- run-time changes

    private Map<String, Map<String, Value>> configured() {
        Map<String, Map<String, Value>> configured = new LinkedHashMap<>();
        values.forEach((pid, properties) -> {
            configured.put(pid, new LinkedHashMap<>(properties));
            configured.get(pid).values().removeIf(value -> value.source() == Source.DEFAULT);
        });
        return configured;
    }

    private Overrides overrides(Map<String, Map<String, Object>> configured) {
        findings.nextSource();
        Where where = findings.at(RUN_TIME_CHANGE);
        Overrides overrides = sources.overrides().rebase(configured);
        overrides
                .values(configured)
                .forEach((pid, changes) -> changes.forEach((property, raw) -> {
                    Paths.Place place = Paths.of(pid, property, catalog).orElse(null);
                    if (raw == null) {
                        values.get(pid).compute(property, (same, value) -> defaultUnder(value));
                    } else if (place == null) {
                        // the jar that declared the keys is gone
                        put(pid, property, Section.plain(raw), Source.RUN_TIME);
                    } else if (place.plugin() == null) {
                        main(place.path(), raw, Source.RUN_TIME, where);
                    } else {
                        plugin(place.plugin(), place.path(), raw, Source.RUN_TIME, part -> where);
                    }
                }));
        return overrides;
    }

    private static Value defaultUnder(Value value) {
        return value == null || value.source() == Source.DEFAULT ? value : defaultUnder(value.overridden());
    }

    // ---- what belongs together

    private void listeners() {
        findings.nextSource();
        String prefix = Catalog.LISTENER_PID + "~";
        boolean named = values.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(prefix + "tcp.")
                        || entry.getKey().startsWith(prefix + "tls."))
                .anyMatch(entry -> isNamed(entry.getKey().substring(prefix.length()), entry.getValue()));
        if (!named) {
            put(prefix + "tcp.external", "addr", EVERYWHERE, Source.DEFAULT);
        }
        values.forEach((pid, properties) -> {
            if (pid.startsWith(prefix)) {
                inherited.forEach(properties::putIfAbsent);
            }
        });
        if (!named) {
            Value anonymous = values.get(prefix + "tcp.external").get("allow_anonymous");
            if (anonymous == null || Boolean.FALSE.equals(anonymous.value())) {
                findings.add(
                        Severity.INFO,
                        findings.at("no tcp or tls listener is configured"),
                        "using the default listener at " + EVERYWHERE + "; anonymous clients may connect only with"
                                + " listener.tcp.external.allow_anonymous = \"local\" or true");
            }
        }
        for (String pid : List.copyOf(values.keySet())) {
            if (pid.startsWith(prefix)) {
                listener(pid, pid.substring(prefix.length()));
            }
        }
    }

    /** The first file names a listener by any key; what comes later only adds to it, unless it has an address. */
    private boolean isNamed(String listener, Map<String, Value> properties) {
        return properties.containsKey("addr") || listeners.get(listener).source() == 1;
    }

    private static boolean isEmpty(Value text) {
        return text == null || text.value().toString().isBlank();
    }

    private void listener(String pid, String name) {
        String kind = name.substring(0, name.indexOf('.'));
        Map<String, Value> properties = values.get(pid);
        boolean secure = kind.equals("tls") || kind.equals("wss") || kind.equals("quic");
        Where where = listeners.getOrDefault(name, findings.at("configuration"));
        if (secure && isEmpty(properties.get("cert")) && isEmpty(properties.get("key"))) {
            findings.add(Severity.INFO, where, "listener." + name + " is not started: cert and key are not set");
            values.remove(pid);
            return;
        }
        Value queueLength = properties.get("max_mqueue_len");
        if (queueLength != null && queueLength.value().equals(0)) {
            findings.add(
                    Severity.WARNING,
                    findings.at(queueLength.location()),
                    "listener." + name
                            + ".max_mqueue_len = 0 does not mean unlimited: nothing is queued, so acknowledged messages for offline or slow clients are dropped");
        }
        boolean enabled = !properties.containsKey("enable")
                || Boolean.TRUE.equals(properties.get("enable").value());
        if (enabled && !properties.containsKey("addr") && !addressed.contains(name)) {
            // a default would open it to a network that nobody has named
            if (where.source() != 1) {
                findings.add(Severity.WARNING, where, "listener." + name + " is ignored: addr is not set");
                values.remove(pid);
                return;
            }
            findings.add(
                    Severity.ERROR,
                    where,
                    "listener." + name + ".addr is required, for example \"" + EVERYWHERE + "\"");
        }
        put(pid, "kind", kind, Source.DEFAULT);
        put(pid, "name", name, Source.DEFAULT);
    }

    /** The node whose id stands in every line. */
    private void log() {
        Value id = values.get("org.rmqtt.node").get("id");
        put("org.rmqtt.log", "node", id.value(), id.source());
    }

    /** There is one HTTP server for console, API and dashboard: RMQTT's key of the API is another name of its address. */
    private Value httpAddress() {
        Value address = values.get(Catalog.HTTP_PID).get("laddr");
        String plugin = keys.keySet().stream()
                .filter(each -> catalog.shippedPlugins().contains(each)
                        && catalog.of(each).key(HTTP_ADDRESS) != null)
                .findFirst()
                .orElse("");
        Value ofApi = values.getOrDefault(KeyCatalog.pid(plugin), Map.of()).get(HTTP_ADDRESS);
        if (ofApi == null || ofApi.value().equals(address.value())) {
            return address;
        }
        if (address.source() == Source.DEFAULT) {
            return ofApi;
        }
        findings.add(
                Severity.WARNING,
                findings.at(plugin),
                "http_laddr = " + ofApi.value() + " has no effect: http.laddr = " + address.value());
        return address;
    }

    /** The address of the HTTP server, as Felix wants it. */
    private void http() {
        Value address = httpAddress();
        values.get(Catalog.HTTP_PID).put("laddr", address);
        String text = address.value().toString();
        int colon = text.lastIndexOf(':');
        String host = text.substring(0, colon).replaceAll("[\\[\\]]", "");
        put(Catalog.HTTP_PID, "org.apache.felix.http.host", host, address.source());
        put(
                Catalog.HTTP_PID,
                "org.osgi.service.http.port",
                Integer.valueOf(text.substring(colon + 1)),
                address.source());
        put(Catalog.HTTP_PID, "org.apache.felix.http.enable", true, Source.DEFAULT);
    }
}
