package org.rmqtt.itest.mosquitto;

import com.google.gson.Gson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.test.support.Ports;

/** A configuration of Mosquitto that a seed decides. On the first listener, {@link #ADMIN} may always do everything. */
final class Scenario {
    static final String ADMIN = "dev-admin";
    static final List<String> USERS = List.of("dev-ada", "bob");
    static final String SUBJECT = "CN=dev-ada,O=Pumps\\, Inc.,C=DE";
    static final String MOUNT_POINT = "site/";

    private static final List<String> FILTERS =
            List.of("#", "a/#", "a/+", "+/1", "a/1", "b/#", "b/2", "site/#", "site/a/#", "u/#", "$SYS/#", "$app/#");
    private static final List<String> PREFIXES =
            List.of("\"\" \"\"", "\"\" \"\"", "\"\" far/", "site/ \"\"", "site/ far/");

    record Listener(int port, boolean isTls, boolean isMounted) {}

    final List<Listener> listeners = new ArrayList<>();
    final int hubPort = Ports.free();
    final boolean hasBridge;
    final boolean isPersistent;

    private final SplittableRandom random;
    private final Path directory;
    private final List<String> lines = new ArrayList<>();
    private int files;

    Scenario(long seed, Path directory) throws IOException {
        this.random = new SplittableRandom(seed);
        this.directory = directory;
        hasBridge = random.nextInt(3) > 0;
        isPersistent = random.nextInt(3) > 0;
        Certificates.AUTHORITY.files(directory);
        boolean isPerListener = random.nextBoolean();
        add("per_listener_settings " + isPerListener, "set_tcp_nodelay true", "log_type error", "log_type information");
        add("user " + System.getProperty("user.name"), "persistence " + isPersistent, "persistence_location ./");
        // Mosquitto would withhold the retained messages that its own bridge has fetched
        add("check_retain_source " + (!hasBridge && random.nextBoolean()));
        sometimes(5, "clientid_prefixes dev-");
        sometimes(3, "message_size_limit 100");
        sometimes(2, "queue_qos0_messages true");
        if (!isPerListener) {
            security(true);
        }
        for (int i = 0, count = 3 + random.nextInt(2); i < count; i++) {
            listener(i == 0);
            if (isPerListener) {
                security(i == 0);
            }
        }
        if (hasBridge) {
            bridge();
        }
        Files.write(directory.resolve("mosquitto.conf"), lines);
    }

    private void add(String... more) {
        lines.addAll(List.of(more));
    }

    private boolean sometimes(int oneIn, String line) {
        return random.nextInt(oneIn) == 0 && lines.add(line);
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private <T> List<T> some(int most, IntFunction<T> item) {
        return IntStream.range(0, random.nextInt(most + 1)).mapToObj(item).toList();
    }

    private String file(String content) throws IOException {
        String name = "file" + ++files;
        Files.writeString(directory.resolve(name), content);
        return name;
    }

    private void listener(boolean isFirst) {
        int port = Ports.free();
        add("listener " + port + " 127.0.0.1");
        boolean isTls = !isFirst && random.nextBoolean();
        if (isTls) {
            add("cafile authority.pem", "certfile node.pem", "keyfile node.key");
            add("require_certificate " + (random.nextInt(5) > 0));
            add(oneOf(List.of("use_identity_as_username true", "use_subject_as_username true", "# passwords")));
        }
        if (!isFirst) {
            sometimes(4, "use_username_as_clientid true");
        }
        listeners.add(new Listener(port, isTls, !isFirst && sometimes(3, "mount_point " + MOUNT_POINT)));
    }

    private void security(boolean admitsAdmin) throws IOException {
        boolean hasPasswords = random.nextBoolean();
        // instances of the plug-in share their state, so the import supports only one
        boolean isDynamic = random.nextBoolean() && lines.stream().noneMatch(line -> line.startsWith("plugin "));
        add("allow_anonymous " + (random.nextBoolean() || (admitsAdmin && !hasPasswords && !isDynamic)));
        sometimes(3, "allow_zero_length_clientid false");
        if (isDynamic) {
            add("plugin " + dynamicSecurityPlugin(), "plugin_opt_config_file " + file(dynamicSecurity()));
        }
        if (hasPasswords) {
            StringBuilder text = new StringBuilder("# users\n");
            for (String user : List.of(ADMIN, oneOf(USERS), oneOf(USERS))) {
                Map<String, Object> hash = hash(user.equals(ADMIN) || random.nextInt(4) > 0 ? "secret" : "other");
                text.append(user + ":$7$101$" + hash.get("salt") + "$" + hash.get("password") + "\n");
            }
            add("password_file " + file(text.toString()));
        }
        if (random.nextInt(3) > 0) {
            add("acl_file " + file(acl()));
        }
    }

    private static Path dynamicSecurityPlugin() throws IOException {
        try (Stream<Path> directories = Files.list(Path.of("/usr/lib"))) {
            return directories
                    .map(each -> each.resolve("mosquitto_dynamic_security.so"))
                    .filter(Files::exists)
                    .findFirst()
                    .orElseThrow();
        }
    }

    private Map<String, Object> hash(String password) {
        byte[] salt = new byte[12];
        random.nextBytes(salt);
        try {
            byte[] key = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
                    .generateSecret(new PBEKeySpec(password.toCharArray(), salt, 101, 512))
                    .getEncoded();
            Base64.Encoder base64 = Base64.getEncoder();
            return Map.of(
                    "salt", base64.encodeToString(salt), "password", base64.encodeToString(key), "iterations", 101);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private String acl() {
        List<String> accesses = List.of("read ", "write ", "readwrite ", "", "deny ");
        List<String> acl = new ArrayList<>(some(4, i -> "topic " + oneOf(accesses) + oneOf(FILTERS)));
        for (String user : List.of(USERS.get(0), USERS.get(1), SUBJECT)) {
            acl.add("user " + user);
            acl.addAll(some(5, i -> "topic " + oneOf(accesses) + oneOf(FILTERS)));
        }
        acl.addAll(some(3, i -> "pattern " + oneOf(accesses) + oneOf(List.of("u/%u", "u/%c/#", "site/u/%u", "b/#"))));
        acl.addAll(List.of("user " + ADMIN, "topic #", "topic $SYS/#", "topic $app/#", ""));
        return String.join("\n", acl);
    }

    private String dynamicSecurity() {
        List<String> publish = List.of("publishClientSend", "publishClientReceive");
        List<String> subscribe =
                List.of("subscribePattern", "subscribeLiteral", "unsubscribePattern", "unsubscribeLiteral");
        List<Object> roles = new ArrayList<>();
        roles.add(Map.of(
                "rolename",
                "admin",
                "acls",
                Stream.concat(publish.stream(), subscribe.stream())
                        .flatMap(type -> Stream.of("#", "$SYS/#", "$app/#")
                                .map(topic -> Map.of("acltype", type, "topic", topic, "allow", true)))
                        .toList()));
        for (int role = 0; role < 4; role++) {
            roles.add(Map.of("rolename", "role" + role, "acls", some(10, i -> {
                String type = oneOf(random.nextBoolean() ? publish : subscribe);
                String group = subscribe.contains(type) && random.nextInt(4) == 0 ? "$share/g/" : "";
                return Map.of(
                        "acltype",
                        type,
                        "topic",
                        group + oneOf(FILTERS),
                        "priority",
                        random.nextInt(3),
                        "allow",
                        random.nextInt(3) > 0);
            })));
        }
        List<Object> clients = new ArrayList<>();
        for (String user : List.of(ADMIN, USERS.get(0), oneOf(List.of(USERS.get(1), SUBJECT)))) {
            Map<String, Object> client =
                    new HashMap<>(user.equals(ADMIN) || random.nextInt(6) > 0 ? hash("secret") : Map.of());
            client.put("username", user);
            client.put("roles", user.equals(ADMIN) ? List.of(Map.of("rolename", "admin")) : roleReferences());
            if (!user.equals(ADMIN) && random.nextInt(4) == 0) {
                client.putAll(random.nextBoolean() ? Map.of("disabled", true) : Map.of("clientid", "dev-0-" + user));
            }
            clients.add(client);
        }
        List<Object> groups = new ArrayList<>();
        for (int group = 0; group < 2; group++) {
            groups.add(Map.of(
                    "groupname",
                    "group" + group,
                    "roles",
                    roleReferences(),
                    "clients",
                    some(2, i -> Map.of("username", USERS.get(i), "priority", random.nextInt(2)))));
        }
        Map<String, Boolean> defaults = new HashMap<>();
        Stream.concat(publish.stream(), Stream.of("subscribe", "unsubscribe"))
                .forEach(type -> defaults.put(type, random.nextBoolean()));
        return new Gson()
                .toJson(Map.of(
                        "defaultACLAccess",
                        defaults,
                        "clients",
                        clients,
                        "groups",
                        groups,
                        "roles",
                        roles,
                        "anonymousGroup",
                        "group" + random.nextInt(3)));
    }

    private List<Object> roleReferences() {
        int first = random.nextInt(4);
        return some(3, i -> Map.of("rolename", "role" + (first + i) % 4, "priority", random.nextInt(2)));
    }

    private void bridge() {
        add("connection hub", "address 127.0.0.1:" + hubPort, "topic marker/out out 2", "topic marker/in in 2");
        add("bridge_protocol_version " + oneOf(List.of("mqttv311", "mqttv311", "mqttv50")));
        sometimes(2, "remote_clientid site-7");
        sometimes(4, "notifications false");
        sometimes(4, "notifications_local_only true");
        sometimes(3, "notification_topic state/hub");
        sometimes(5, "bridge_outgoing_retain false");
        Set<String> fetched = new HashSet<>();
        boolean cancels = false;
        for (int i = 0, count = 2 + random.nextInt(3); i < count; i++) {
            String pattern = oneOf(List.of("a/#", "a/1", "+/1", "b/#", "a/+", "u/#"));
            String direction = oneOf(List.of("in", "out", "both"));
            int qos = random.nextInt(3);
            String prefixes = oneOf(PREFIXES);
            add("topic " + pattern + " " + direction + " " + qos + " " + prefixes);
            String remote = (prefixes.endsWith("far/") ? "far/" : "") + pattern;
            if (direction.equals("out")) {
                cancels |= fetched.contains(remote);
            } else {
                fetched.add(remote);
            }
        }
        // Mosquitto is subscribed for a moment before it cancels a line, so only a line without retained messages is
        // cancelled
        add("bridge_attempt_unsubscribe " + !cancels, "topic c/# both 1", "topic c/# out 1");
    }

    @Override
    public String toString() {
        return String.join("\n", lines);
    }
}
