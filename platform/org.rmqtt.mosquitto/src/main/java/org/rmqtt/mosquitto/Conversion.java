package org.rmqtt.mosquitto;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The configuration that is equivalent to Mosquitto's, and what it lacks. */
final class Conversion {
    /** The contents by relative path. */
    final Map<String, byte[]> files = new TreeMap<>();

    /** What was not carried over, each with file and line. */
    final Set<String> omissions = new LinkedHashSet<>();

    /** The addresses at which Mosquitto listens, those without TLS first. */
    final Set<String> urls = new TreeSet<>();

    private final MosquittoConfig config;
    private final List<String> plugins = new ArrayList<>(List.of("rmqtt-shared-subscription", "rmqtt-http-api"));

    Conversion(MosquittoConfig config) throws IOException {
        this.config = config;
        config.unknown.forEach(option -> omissions.add(option.describe("unknown option")));
        Map<String, Option> accessFiles = access();
        StringBuilder listeners = new StringBuilder();
        int number = 0;
        for (Section section : config.activeListeners()) {
            ListenerConversion listener = new ListenerConversion(config, section, omissions);
            listeners.append(listener.convert(++number, accessFiles));
            listener.url().ifPresent(urls::add);
        }
        if (listeners.isEmpty()) {
            throw new IOException("Mosquitto listens only on Unix sockets, which are not supported");
        }
        if (!config.bridges.isEmpty()) {
            plugin(
                    "rmqtt-bridge-egress-mqtt",
                    config.bridges.stream()
                            .map(bridge -> BridgeConversion.convert(bridge, omissions))
                            .collect(Collectors.joining("\n")));
        }
        files.put(
                "rmqtt.toml",
                ("# Converted from Mosquitto's configuration by rmqttd import.\n" + broker() + listeners)
                        .getBytes(UTF_8));
        Stream.of(List.of(config.global), config.listeners, config.bridges)
                .flatMap(List::stream)
                .flatMap(Section::unconverted)
                .forEach(option -> omissions.add(option.describe("no equivalent")));
    }

    private void plugin(String name, Object toml) {
        plugins.add(name);
        files.put("plugins/" + name + ".toml", toml.toString().getBytes(UTF_8));
    }

    /** Copies the first password file and the first ACL file; returns them by option name. */
    private Map<String, Option> access() throws IOException {
        Map<String, Option> first = new TreeMap<>();
        for (Section listener : config.activeListeners()) {
            config.securityOf(listener)
                    .all("password_file", "acl_file")
                    .forEach(option -> first.putIfAbsent(option.name(), option));
        }
        plugin(
                "rmqtt-acl",
                new TomlText()
                        .set("disconnect_if_pub_rejected", false)
                        .set(
                                "rules",
                                List.of(
                                        List.of("deny", "all", "publish", List.of("$SYS/#")),
                                        List.of("allow", "all"))));
        if (first.isEmpty()) {
            return first;
        }
        TomlText toml = new TomlText().set("password_file", "passwd");
        files.put("passwd", new byte[0]);
        for (Option option : first.values()) {
            if (!Files.isRegularFile(option.path()) || !Files.isReadable(option.path())) {
                throw option.invalid(option.path() + " is not a readable file");
            }
            String copy = option.name().equals("acl_file") ? "acl" : "passwd";
            files.put(copy, Files.readAllBytes(option.path()));
            toml.set(option.name(), copy);
        }
        if (!first.containsKey("password_file")) {
            omissions.add(first.get("acl_file")
                    .describe("a user name now needs a password or a certificate; add users with rmqttd passwd"));
        }
        if (first.containsKey("acl_file") && !config.bridges.isEmpty()) {
            omissions.add(first.get("acl_file").describe("it does not restrict the bridges"));
        }
        plugin("rmqtt-auth-file", toml);
        return first;
    }

    private TomlText broker() {
        Section global = config.global;
        // the service manager and the session storage make these unnecessary
        global.all("pid_file", "persistence_file", "persistence_location", "autosave_interval", "autosave_on_changes");
        global.get("persistence", "retained_persistence")
                .filter(option -> !option.flag())
                .ifPresent(option -> omissions.add(
                        option.describe("sessions are persisted unless you disable rmqtt-session-storage")));
        global.get("user")
                .ifPresent(option ->
                        omissions.add(option.describe("start the broker as that user; it does not drop privileges")));
        global.get("sys_interval")
                .filter(option -> option.number(0, 65_535) > 0)
                .ifPresent(option -> {
                    plugin("rmqtt-sys-topic", new TomlText().set("publish_interval", option.word(0) + "s"));
                    omissions.add(option.describe("the $SYS topics have other names"));
                });
        TomlText toml = new TomlText();
        if (global.flag("retain_available", true)) {
            plugin("rmqtt-retainer", new TomlText().set("max_payload_size", "256MB"));
        } else {
            toml.set("plugins.disabled_default_startups", List.of("rmqtt-retainer"));
        }
        return toml.set("plugins.default_startups", plugins)
                .set("mqtt.mqueue_store_qos0", global.flag("queue_qos0_messages", false))
                .set("log.to", logDestination());
    }

    private String logDestination() {
        boolean hasFile = false;
        for (Option option : config.global.all("log_dest")) {
            hasFile |= option.word(0).equals("file");
            if (!option.word(0).matches("file|stdout|stderr")) {
                omissions.add(option.describe("only a file and the console are carried over"));
            }
        }
        return hasFile ? "both" : "console";
    }
}
