package org.rmqtt.mosquitto;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The configuration that is equivalent to Mosquitto's, and what it lacks. */
final class Conversion {
    static final String BRIDGE_PLUGIN = "rmqtt-bridge-egress-mqtt";

    private static final Pattern TOKEN = Pattern.compile("(?m)^http_bearer_token = \"([0-9a-f]{48})\"$");

    /** The addresses at which Mosquitto listens, those without TLS first. */
    final Set<String> urls = new TreeSet<>();

    /** The names of the new bridges by Mosquitto's local client ids. */
    final Map<String, String> bridges = new HashMap<>();

    final AccessConversion access;

    private final MosquittoConfig config;
    private final Output output;

    /** {@code storedClientIds} are those that Mosquitto has persisted. */
    Conversion(MosquittoConfig config, Set<String> storedClientIds, Output output) throws IOException {
        this.config = config;
        this.output = output;
        config.unknown.forEach(option -> output.omissions.add(option.describe("unknown option")));
        access = new AccessConversion(config, output);
        StringBuilder listeners = new StringBuilder();
        int number = 0;
        Set<Plugin> used = new HashSet<>(config.pluginsOf(config.global));
        for (Section section : config.activeListeners()) {
            Optional<Option> api =
                    section.get("protocol").filter(option -> option.word(0).equals("http_api"));
            if (api.isPresent()) {
                section.ignoreAll();
                output.notes.add(
                        api.get()
                                .describe(
                                        "this port stays closed; the broker has its own HTTP API and dashboard, with other routes"));
                continue;
            }
            used.addAll(config.pluginsOf(section));
            ListenerConversion listener = new ListenerConversion(config, section, output);
            listeners.append(listener.convert(++number, access));
            listener.url().ifPresent(urls::add);
        }
        if (listeners.isEmpty()) {
            throw new IOException("Mosquitto has no MQTT listener");
        }
        access.finish();
        plugins(used);
        bridges(storedClientIds);
        httpApi();
        output.files.put(
                "rmqtt.toml",
                ("# Converted from Mosquitto's configuration by rmqttd import.\n" + broker() + listeners)
                        .getBytes(UTF_8));
        config.sections()
                .flatMap(Section::converted)
                .filter(option -> option.name().matches("include_dir|.*(file|capath)") && option.isRelocated())
                .filter(option -> !option.name().matches("pid_file|persistence_file"))
                .forEach(option -> output.notes.add(option.describe("found as " + option.path())));
        config.sections()
                .flatMap(Section::unconverted)
                .forEach(option -> output.omissions.add(option.describe("no equivalent")));
    }

    /** What {@link AccessChain} does not convert. */
    private void plugins(Set<Plugin> used) {
        config.global.all("plugin_load");
        config.plugins().filter(plugin -> !used.contains(plugin)).forEach(plugin -> {
            plugin.options().ignoreAll();
            output.notes.add(plugin.line().describe("no MQTT listener uses this plug-in"));
        });
        // the session storage has its own settings
        config.plugins(Plugin.Kind.PERSIST_SQLITE)
                .forEach(sqlite -> sqlite.options()
                        .all(
                                "plugin_opt_db_file",
                                "plugin_opt_sync",
                                "plugin_opt_flush_period",
                                "plugin_opt_page_size"));
        config.plugins(Plugin.Kind.SPARKPLUG_AWARE)
                .filter(used::contains)
                .findFirst()
                .ifPresent(sparkplug -> {
                    if (config.global.flag("retain_available", true)) {
                        output.plugin("rmqtt-sparkplug", new TomlText().set("replace_death_timestamp", false));
                        output.notes.add(
                                sparkplug
                                        .line()
                                        .describe(
                                                "rmqtt-sparkplug serves all listeners, and clients cannot publish to $sparkplug/certificates"));
                    } else {
                        output.omissions.add(sparkplug.line().describe("rmqtt-sparkplug needs retained messages"));
                    }
                });
    }

    private void bridges(Set<String> storedClientIds) throws IOException {
        StringJoiner tables = new StringJoiner("\n");
        for (Section section : config.bridges) {
            BridgeConversion bridge = new BridgeConversion(section, bridges.values(), storedClientIds, output);
            tables.add(bridge.convert());
            bridges.put(bridge.localClientId(), bridge.name);
        }
        if (!config.bridges.isEmpty()) {
            output.plugin(BRIDGE_PLUGIN, tables);
        }
    }

    /** Without a token, every local program could read and publish. A repeated import keeps the token. */
    private void httpApi() throws IOException {
        Path file = output.directory.resolve("plugins/rmqtt-http-api.toml");
        Matcher earlier = TOKEN.matcher(Files.isRegularFile(file) ? Files.readString(file, ISO_8859_1) : "");
        byte[] random = new byte[24];
        new SecureRandom().nextBytes(random);
        output.plugin(
                "rmqtt-http-api",
                new TomlText()
                        .set(
                                "http_bearer_token",
                                earlier.find()
                                        ? earlier.group(1)
                                        : HexFormat.of().formatHex(random)));
        output.notes.add("the HTTP API and the dashboard listen on 127.0.0.1:6060, and require the token in " + file);
    }

    private TomlText broker() {
        Section global = config.global;
        // the service manager, the session storage and the log make these unnecessary
        global.all("pid_file", "autosave_interval", "autosave_on_changes", "retry_interval", "check_retain_source");
        global.all("connection_messages", "log_facility", "log_timestamp", "log_timestamp_format");
        global.all("websockets_log_level", "websockets_headers_size", "packet_buffer_size", "retain_expiry_interval");
        global.ignoreIf("global_max_clients", "-1");
        List.of(
                        "memory_limit",
                        "max_inflight_bytes",
                        "upgrade_outgoing_qos",
                        "enable_control_api",
                        "allow_duplicate_messages")
                .forEach(name -> global.ignoreIf(name, "0|false"));
        if (config.persistenceFile().isEmpty()) {
            output.notes.add("sessions and retained messages now survive a restart; Mosquitto did not persist them");
        }
        output.notes.add((config.requires21() ? "a" : "an MQTT 5.0")
                + " client with overlapping subscriptions gets a message once, not once for each");
        global.get("user")
                .ifPresent(option -> output.notes.add(
                        option.describe("start the broker as that user; it does not drop privileges")));
        long interval = global.number(0, 65_535, "sys_interval").orElse(10L);
        if (interval > 0) {
            output.plugin(
                    "rmqtt-sys-topic",
                    new TomlText().set("topic_names", "mosquitto").set("publish_interval", interval + "s"));
            output.notes.add("$SYS/broker has no clients/expired, publish/bytes and load/sockets");
        }
        TomlText toml = new TomlText();
        if (global.flag("retain_available", true)) {
            output.plugin("rmqtt-retainer", new TomlText().set("max_payload_size", "256MB"));
        } else {
            toml.set("plugins.disabled_default_startups", List.of("rmqtt-retainer"));
        }
        return toml.set("plugins.default_startups", output.plugins)
                .set("mqtt.mqueue_store_qos0", global.flag("queue_qos0_messages", false))
                .setIf(
                        "mqtt.max_mqueue_bytes",
                        global.number(0, 1_000_000L << 30, "max_queued_bytes").filter(bytes -> bytes > 0))
                .set("log.to", logDestination())
                .set("log.level", logLevel());
    }

    /** Mosquitto's {@code debug} lists packets, which the level of that name does not. */
    private String logLevel() {
        List<String> types = config.global.all("log_type").stream()
                .map(option -> option.word(0))
                .toList();
        if (types.isEmpty() || !List.of("none", "error", "warning").containsAll(types)) {
            return "info";
        }
        return types.contains("warning") ? "warn" : "error";
    }

    private String logDestination() {
        boolean hasFile = false;
        for (Option option : config.global.all("log_dest")) {
            hasFile |= option.word(0).equals("file");
            if (option.word(0).equals("topic")) {
                output.omissions.add(option.describe("the log is not published to $SYS"));
            } else if (!option.word(0).matches("file|stdout|stderr")) {
                output.notes.add(option.describe("the log goes to the console"));
            }
        }
        return hasFile ? "both" : "console";
    }
}
