package org.rmqtt.auth.file;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.auth.file.DynamicSecurity.Access;
import org.rmqtt.auth.file.DynamicSecurity.Account;
import org.rmqtt.auth.file.DynamicSecurity.Acl;
import org.rmqtt.auth.file.DynamicSecurity.Role;
import org.rmqtt.support.hash.HashKind;
import org.rmqtt.support.toml.FileText;

/** Reads {@code dynamic-security.json}. Where Mosquitto skips an invalid entry, this rejects the file: the entry might deny something. */
final class DynamicSecurityParser {
    private static final Pattern LINE = Pattern.compile(" at line (\\d+) ");
    private static final Map<String, Access> ACCESSES = Map.of(
            "publishclientsend", Access.SEND,
            "publishclientreceive", Access.RECEIVE,
            "subscribe", Access.SUBSCRIBE,
            "unsubscribe", Access.UNSUBSCRIBE);
    private static final Pattern ACL_TYPE =
            Pattern.compile("(publishclient(?:send|receive))|((?:un)?subscribe)(literal|pattern)");

    private final Map<String, Role> roles = new HashMap<>();
    private final Map<String, List<Role>> groups = new HashMap<>();
    private final Map<String, List<Reference>> groupsOfUsers = new HashMap<>();

    private DynamicSecurityParser() {}

    /** A role or a group, ordered by descending priority and then by name. */
    private record Reference(String name, int priority) {
        static final Comparator<Reference> ORDER =
                Comparator.comparingInt(Reference::priority).reversed().thenComparing(Reference::name);
    }

    /** An object and its path for error messages. As in Mosquitto, the case of a key is ignored. */
    private record Node(String path, JsonObject object) {
        IllegalArgumentException invalid(String key, String cause) {
            return new IllegalArgumentException(path + key + ": " + cause);
        }

        Optional<JsonElement> get(String key, String type, Predicate<JsonElement> hasType) {
            Optional<JsonElement> value = object.entrySet().stream()
                    .filter(entry -> entry.getKey().equalsIgnoreCase(key))
                    .map(Map.Entry::getValue)
                    .filter(found -> !found.isJsonNull())
                    .findFirst();
            if (value.isPresent() && !hasType.test(value.get())) {
                throw invalid(key, "expected " + type);
            }
            return value;
        }

        Optional<String> text(String key) {
            return get(
                            key,
                            "a string in UTF-8",
                            value -> value instanceof JsonPrimitive text
                                    && text.isString()
                                    && !FileText.isForeign(text.getAsString()))
                    .map(JsonElement::getAsString);
        }

        String required(String key) {
            return text(key).orElseThrow(() -> invalid(key, "missing"));
        }

        boolean flag(String key, boolean absent) {
            return get(key, "true or false", value -> value instanceof JsonPrimitive flag && flag.isBoolean())
                    .map(JsonElement::getAsBoolean)
                    .orElse(absent);
        }

        int number(String key, int absent) {
            return get(key, "an integer", value -> value.toString().matches("-?\\d{1,9}(\\.0+)?"))
                    .map(JsonElement::getAsInt)
                    .orElse(absent);
        }

        List<Node> list(String key) {
            List<JsonElement> items = get(
                            key,
                            "an array of objects",
                            value -> value.isJsonArray()
                                    && value.getAsJsonArray().asList().stream().allMatch(JsonElement::isJsonObject))
                    .map(value -> value.getAsJsonArray().asList())
                    .orElse(List.of());
            return IntStream.range(0, items.size())
                    .mapToObj(i ->
                            new Node(path + key + "[" + i + "].", items.get(i).getAsJsonObject()))
                    .toList();
        }

        <T> void putInto(Map<String, T> byName, String key, T value) {
            if (byName.put(required(key), value) != null) {
                throw invalid(key, "duplicate name");
            }
        }
    }

    /** Parses a file. An {@link IllegalArgumentException} names the place of the first error, and quotes no hash. */
    static DynamicSecurity parse(Path path, String text) {
        try (JsonReader reader = new JsonReader(new StringReader(text))) {
            reader.setStrictness(Strictness.STRICT);
            JsonElement root = JsonParser.parseReader(reader);
            if (reader.peek() != JsonToken.END_DOCUMENT || !root.isJsonObject()) {
                throw new IllegalArgumentException("expected a JSON object");
            }
            return new DynamicSecurityParser().read(new Node("", root.getAsJsonObject()));
        } catch (IOException | JsonParseException e) {
            Matcher line = LINE.matcher(String.valueOf(e.getMessage()));
            throw new IllegalArgumentException(path + (line.find() ? ":" + line.group(1) : "") + ": invalid JSON", e);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(path + ": " + e.getMessage(), e);
        }
    }

    private DynamicSecurity read(Node root) {
        root.list("roles").forEach(role -> role.putInto(roles, "rolename", role(role)));
        for (Node group : root.list("groups")) {
            group.putInto(groups, "groupname", rolesOf(group));
            for (Node member : group.list("clients")) {
                groupsOfUsers
                        .computeIfAbsent(member.required("username"), user -> new ArrayList<>())
                        .add(new Reference(group.required("groupname"), member.number("priority", -1)));
            }
        }
        Map<String, Account> accounts = new HashMap<>();
        root.list("clients").forEach(client -> client.putInto(accounts, "username", account(client)));
        Set<Access> allowed = EnumSet.noneOf(Access.class);
        root.get("defaultACLAccess", "an object", JsonElement::isJsonObject)
                .map(object -> new Node("defaultACLAccess.", object.getAsJsonObject()))
                .ifPresent(defaults -> ACCESSES.forEach((key, access) -> {
                    if (defaults.flag(key, false)) {
                        allowed.add(access);
                    }
                }));
        return new DynamicSecurity(
                accounts, root.text("anonymousGroup").map(groups::get).orElse(List.of()), allowed);
    }

    /** Literal ACLs precede the patterns, whatever their priority. */
    private static Role role(Node role) {
        return new Role(
                role.flag("allowwildcardsubs", true),
                role.list("acls").stream()
                        .sorted(Comparator.comparingInt(acl -> -acl.number("priority", 0)))
                        .map(DynamicSecurityParser::acl)
                        .sorted(Comparator.comparing(acl -> !acl.isLiteral()))
                        .toList());
    }

    private static Acl acl(Node acl) {
        Matcher type = ACL_TYPE.matcher(acl.required("acltype").toLowerCase(Locale.ROOT));
        Access access = type.matches() ? ACCESSES.get(type.group(type.group(1) == null ? 2 : 1)) : null;
        if (access == null) {
            throw acl.invalid("acltype", "unknown type");
        }
        if (!Topics.isValidFilter(acl.required("topic"))) {
            throw acl.invalid("topic", "not a valid topic filter");
        }
        return new Acl(access, "literal".equals(type.group(3)), acl.required("topic"), acl.flag("allow", false));
    }

    /** A reference to a role that does not exist has no effect. */
    private List<Role> rolesOf(Node owner) {
        return owner.list("roles").stream()
                .map(role -> new Reference(role.required("rolename"), role.number("priority", -1)))
                .sorted(Reference.ORDER)
                .flatMap(role -> Stream.ofNullable(roles.get(role.name())))
                .toList();
    }

    private Account account(Node client) {
        List<Role> all = new ArrayList<>(rolesOf(client));
        groupsOfUsers.getOrDefault(client.required("username"), List.of()).stream()
                .sorted(Reference.ORDER)
                .forEach(group -> all.addAll(groups.getOrDefault(group.name(), List.of())));
        Optional<String> hash = client.text("encoded_password")
                .or(() -> client.text("password")
                        .map(key ->
                                "$7$" + client.number("iterations", 0) + "$" + client.required("salt") + "$" + key));
        try {
            hash.ifPresent(HashKind::of);
        } catch (IllegalArgumentException e) {
            throw client.invalid("password", "unknown password hash format");
        }
        return new Account(
                client.flag("disabled", false), client.text("clientid").orElse(null), hash.orElse(null), all);
    }
}
