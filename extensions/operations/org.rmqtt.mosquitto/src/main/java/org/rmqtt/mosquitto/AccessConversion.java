package org.rmqtt.mosquitto;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.auth.file.TopicAccess;
import org.rmqtt.support.hash.HashKind;
import org.rmqtt.support.toml.FileText;

/** Converts the access control of each listener into a table of {@code rmqtt-auth-file}, and copies its files. */
final class AccessConversion {
    private static final int MAX_BYTES = 32 << 20;

    /** A placeholder that is only a part of a topic level. */
    private static final Pattern PARTIAL_LEVEL = Pattern.compile("[^/\\s]%[cu]|%[cu][^/]");

    private final MosquittoConfig config;
    private final Output output;

    /** The names of the copies, by kind and by original. */
    private final Map<String, Map<Path, String>> copies = new HashMap<>();

    /** Listeners on different addresses can share a port. */
    private final Map<Long, List<TopicAccess>> accessByPort = new HashMap<>();

    private final StringBuilder tables = new StringBuilder();

    AccessConversion(MosquittoConfig config, Output output) {
        this.config = config;
        this.output = output;
    }

    /**
     * Adds the table of a listener.
     *
     * @param disable gets each plug-in because of which the listener must not be opened, with the reason
     */
    void add(Section listener, String name, long port, BiConsumer<Option, String> disable) throws IOException {
        Section security = config.securityOf(listener);
        AccessChain chain = new AccessChain(config, listener, disable);
        Optional<Option> passwords = chain.file(Plugin.Kind.PASSWORD_FILE);
        Optional<Option> acl = chain.file(Plugin.Kind.ACL_FILE);
        Optional<Option> dynamic = chain.file(Plugin.Kind.DYNAMIC_SECURITY);
        dynamic.ifPresent(file -> reviewDynamicSecurity(file, disable));
        TomlText toml = new TomlText()
                .set("names", List.of(name))
                .setIf("password_file", copy(passwords, "passwd"))
                .setIf("acl_file", copy(acl, "acl"))
                .setIf("dynamic_security_file", copy(dynamic, "dynamic-security.json"))
                .setIf("mount_point", listener.get("mount_point").map(Option::value))
                .setIf("clientid_prefix", config.global.get("clientid_prefixes").map(Option::value))
                .setIf(
                        "use_username_as_clientid",
                        listener.get("use_username_as_clientid").map(Option::flag))
                .setIf(
                        "allow_zero_length_clientid",
                        security.get("allow_zero_length_clientid").map(Option::flag))
                .setIf("retain_available", config.global.get("retain_available").map(Option::flag))
                .setIf("max_payload_size", config.global.number(0, 268_435_455, "message_size_limit"));
        tables.append("\n[[listeners]]\n").append(toml);
        accessByPort
                .computeIfAbsent(port, any -> new ArrayList<>())
                .add(TopicAccess.read(
                        acl.map(Option::path).orElse(null),
                        dynamic.map(Option::path).orElse(null)));
        if ((acl.isPresent() || dynamic.isPresent()) && config.global.flag("check_retain_source", true)) {
            output.notes.add("a retained message stays when its publisher loses write access (check_retain_source)");
        }
    }

    private void reviewDynamicSecurity(Option file, BiConsumer<Option, String> disable) {
        if (config.plugins(Plugin.Kind.DYNAMIC_SECURITY)
                .anyMatch(each -> !each.file().path().equals(file.path()))) {
            disable.accept(
                    file,
                    "Mosquitto 2.0 mixes the users of several such files, and here each listener has only its own");
        }
        output.notes.add(file.describe("mosquitto_ctrl cannot change users and roles; edit the copy of the file"));
        output.notes.add("a shared subscription needs access to its filter alone, or an ACL that names $share");
    }

    /** Returns the name of the copy. The second file of a kind gets a number in front. */
    private Optional<String> copy(Optional<Option> named, String kind) throws IOException {
        if (named.isEmpty()) {
            return Optional.empty();
        }
        Option option = named.get();
        Path path = option.path();
        Map<Path, String> names = copies.computeIfAbsent(kind, any -> new HashMap<>());
        if (!names.containsKey(path)) {
            if (!Files.isRegularFile(path) || !Files.isReadable(path) || Files.size(path) > MAX_BYTES) {
                throw option.invalid(path + " is not a readable file of at most 32 MB");
            }
            String name = names.isEmpty() ? kind : (names.size() + 1) + "-" + kind;
            names.put(path, name);
            FileText text = FileText.of(Files.readAllBytes(path));
            List<String> lines = new ArrayList<>(List.of(text.text().split("\n", -1)));
            if (kind.equals("passwd")) {
                reviewPasswords(path, lines);
            } else if (kind.equals("acl")) {
                reviewAcl(path, lines);
            }
            output.files.put(name, text.with(String.join("\n", lines)).bytes());
        }
        return Optional.ofNullable(names.get(path));
    }

    /** Of two lines for one user, Mosquitto uses the last, and {@code rmqtt-auth-file} the first. */
    private void reviewPasswords(Path path, List<String> lines) {
        Set<String> users = new HashSet<>();
        for (int i = lines.size() - 1; i >= 0; i--) {
            String line = lines.get(i).strip();
            String place = path + ":" + (i + 1) + ": ";
            String[] fields = line.split(":", -1);
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            if (fields.length < 2 || FileText.isForeign(fields[0]) || !isMosquittoHash(fields[1].strip())) {
                output.omissions.add(
                        place + "not a user name in UTF-8 with a hash of mosquitto_passwd; it admits no one");
                lines.set(i, "# " + lines.get(i));
            } else if (!users.add(fields[0].strip())) {
                output.notes.add(place + "commented out, because a later line has the same user");
                lines.set(i, "# " + lines.get(i));
            }
        }
    }

    private static boolean isMosquittoHash(String hash) {
        try {
            return Set.of(HashKind.PBKDF2, HashKind.SALTED_SHA512, HashKind.ARGON2)
                    .contains(HashKind.of(hash));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private void reviewAcl(Path path, List<String> lines) {
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (line.matches("(topic|pattern) +(read|write|readwrite|deny)\\t[^ ]+")) {
                output.omissions.add(path + ":" + (i + 1)
                        + ": commented out; Mosquitto takes the access and the tab for a part of the topic");
                lines.set(i, "# " + lines.get(i));
            } else if (config.requires21()
                    && line.matches("pattern\\s++(?!deny\\s).*")
                    && PARTIAL_LEVEL.matcher(line).find()) {
                output.omissions.add(path + ":" + (i + 1)
                        + ": commented out; Mosquitto 2.1 replaces %c and %u only as whole levels");
                lines.set(i, "# " + lines.get(i));
            } else if (line.matches("pattern\\s.*%[cu].*")) {
                output.notes.add(path + ": a pattern grants nothing to a client id or user name that contains /");
            }
        }
    }

    void finish() {
        output.files.putIfAbsent("passwd", new byte[0]);
        TomlText others = new TomlText().set("password_file", "passwd");
        if (output.files.containsKey("acl")) {
            others.set("acl_file", "acl");
        }
        output.plugin(
                "rmqtt-auth-file",
                "# A listener with a table uses only the files that its table names. Others use these.\n" + others
                        + tables);
        output.plugin(
                "rmqtt-acl",
                new TomlText()
                        .set("disconnect_if_pub_rejected", false)
                        .set(
                                "rules",
                                List.of(
                                        List.of("allow", "all", "publish", List.of("$SYS/broker/connection/+/state")),
                                        List.of("deny", "all", "publish", List.of("$SYS/#")),
                                        List.of("allow", "all"))));
    }

    /** Mosquitto withholds a retained message if its publisher may no longer publish it. */
    boolean deliversRetained(long port, String clientId, @Nullable String username, String topic) {
        // port 0 stands for a Unix socket, and for an unknown listener
        List<TopicAccess> own = port == 0 ? null : accessByPort.get(port);
        return clientId.isEmpty()
                || !config.global.flag("check_retain_source", true)
                || (own == null ? accessByPort.values().stream().flatMap(List::stream) : own.stream())
                        .allMatch(access -> access.mayPublish(clientId, username, topic));
    }
}
