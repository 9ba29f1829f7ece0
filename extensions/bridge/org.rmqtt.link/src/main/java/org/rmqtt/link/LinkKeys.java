package org.rmqtt.link;

import static org.rmqtt.api.config.Takes.Form.CHOICES;
import static org.rmqtt.api.config.Takes.Form.DURATION;
import static org.rmqtt.api.config.Takes.Form.SIZE;
import static org.rmqtt.bridge.settings.CommonKeys.ALWAYS;
import static org.rmqtt.bridge.settings.CommonKeys.MANY;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.config.Takes;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.tls.FileChecks;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.bridge.settings.MqttServers;

/** The keys of {@code rmqtt-link}. */
public final class LinkKeys {

    private static final String NAME = "\\w[\\w.-]{0,63}";
    private static final String NAMES = "at most 64 letters, digits, dots, hyphens and underscores";
    private static final String FILTER = "a valid topic filter, without $share or quotation marks";
    private static final int MAX_PREFIX_CHARS = 256;
    private static final String PREFIX =
            "a topic that ends with a slash, such as plants/7/: at most 256 characters, without wildcards or a leading $";

    private LinkKeys() {}

    @MoreKeys(
            prefix = "links.#.",
            manual = "links.md#Keys of a link",
            keys = {
                @MoreKeys.Key(name = "enable", type = boolean.class, absent = "true"),
                @MoreKeys.Key(name = "name", required = true, takes = @Takes(pattern = NAME, expected = NAMES)),
                @MoreKeys.Key(
                        name = "server",
                        required = true,
                        takes = @Takes(check = Server.class, expected = MqttServers.EXPECTED)),
                @MoreKeys.Key(name = "username"),
                @MoreKeys.Key(name = "password"),
                @MoreKeys.Key(
                        name = "in",
                        type = String[].class,
                        takes = @Takes(value = CHOICES, check = PlainFilter.class, expected = FILTER)),
                @MoreKeys.Key(
                        name = "out",
                        type = String[].class,
                        takes = @Takes(value = CHOICES, check = PlainFilter.class, expected = FILTER)),
                @MoreKeys.Key(name = "paused", type = boolean.class, absent = "false"),
                @MoreKeys.Key(name = "linger", absent = "30s", takes = @Takes(value = DURATION, from = "0", to = "1h")),
                @MoreKeys.Key(name = "root_cert"),
                @MoreKeys.Key(
                        name = "root_cert_pem",
                        description = "The authorities that sign the server's certificate, as PEM text.",
                        takes = @Takes(check = Authorities.class, expected = "certificates in PEM format")),
                @MoreKeys.Key(name = "public_roots", type = boolean.class, absent = "true"),
                @MoreKeys.Key(name = "client_cert"),
                @MoreKeys.Key(name = "client_key"),
                @MoreKeys.Key(name = "client_key_password"),
                @MoreKeys.Key(
                        name = "keepalive",
                        absent = "30s",
                        takes = @Takes(value = DURATION, from = "1s", to = "65535s")),
                @MoreKeys.Key(
                        name = "connect_timeout",
                        absent = "20s",
                        takes = @Takes(value = DURATION, from = "100ms", to = "1h")),
                @MoreKeys.Key(
                        name = "timeout",
                        absent = "15s",
                        takes = @Takes(value = DURATION, from = "100ms", to = "1h")),
                @MoreKeys.Key(
                        name = "reconnect_interval",
                        absent = "5s",
                        takes = @Takes(value = DURATION, from = "10ms", to = "1h")),
                @MoreKeys.Key(
                        name = "max_inflight",
                        type = int.class,
                        absent = "1024",
                        takes = @Takes(from = "1", to = "32768")),
                @MoreKeys.Key(name = "queue.max_messages", type = int.class, takes = @Takes(from = "1", to = MANY)),
                @MoreKeys.Key(name = "queue.max_size", takes = @Takes(value = SIZE, from = "1KB", to = "1000GB")),
                @MoreKeys.Key(name = "queue.max_age", takes = @Takes(value = DURATION, from = "1s", to = ALWAYS)),
                @MoreKeys.Key(
                        name = "queue.when_full",
                        absent = "drop_oldest",
                        takes = @Takes(words = {"drop_oldest", "reject"}))
            })
    interface Links {}

    @MoreKeys(
            prefix = "grants.#.",
            manual = "links.md#Keys of a grant",
            keys = {
                @MoreKeys.Key(name = "enable", type = boolean.class, absent = "true"),
                @MoreKeys.Key(name = "name", required = true, takes = @Takes(pattern = NAME, expected = NAMES)),
                @MoreKeys.Key(name = "username", description = "The only user who may connect as this link."),
                @MoreKeys.Key(
                        name = "secret_hash",
                        description = "The hash of the link's own secret, instead of a user.",
                        takes =
                                @Takes(
                                        pattern = "sha256:[0-9a-fA-F]{64}",
                                        expected = "sha256: and 64 hexadecimal digits")),
                @MoreKeys.Key(
                        name = "tenant",
                        description = "The only tenant in which the link may connect.",
                        takes = @Takes(check = TenantName.class, expected = "the name of a tenant")),
                @MoreKeys.Key(
                        name = "prefix",
                        description = "The topic below which this side sees the other side's topics.",
                        takes = @Takes(check = Prefix.class, expected = PREFIX)),
                @MoreKeys.Key(name = "linger", absent = "30s", takes = @Takes(value = DURATION, from = "0", to = "1h")),
                @MoreKeys.Key(
                        name = "in",
                        description = "The topic filters that the other side may publish to, in its own topics.",
                        type = String[].class,
                        takes = @Takes(value = CHOICES, check = PlainFilter.class, expected = FILTER)),
                @MoreKeys.Key(
                        name = "out",
                        description = "The topic filters that the other side may receive, in its own topics.",
                        type = String[].class,
                        takes = @Takes(value = CHOICES, check = PlainFilter.class, expected = FILTER)),
                @MoreKeys.Key(name = "paused", type = boolean.class, absent = "false"),
                @MoreKeys.Key(
                        name = "max_inflight",
                        type = int.class,
                        absent = "256",
                        description = "The in-flight window in each direction.",
                        takes = @Takes(from = "1", to = "32768")),
                @MoreKeys.Key(name = "queue.max_messages", type = int.class, takes = @Takes(from = "1", to = MANY)),
                @MoreKeys.Key(name = "queue.max_age", takes = @Takes(value = DURATION, from = "1s", to = ALWAYS)),
                @MoreKeys.Key(name = "queue.max_size", takes = @Takes(value = SIZE, from = "1KB", to = "1000GB")),
                @MoreKeys.Key(name = "queue.when_full", takes = @Takes(words = {"drop_oldest", "reject"}))
            })
    interface Grants {}

    /** {@code rmqtt-link}. */
    @MoreKeys(
            include = {Links.class, Grants.class},
            expandsVariables = true,
            checks = Check.class,
            manual = "links.md#Filters",
            keys =
                    @MoreKeys.Key(
                            name = "max_filters",
                            type = int.class,
                            absent = "10000",
                            takes = @Takes(from = "0", to = "100000")))
    public interface Config {}

    /** The enabled tables of {@code links} or {@code grants}. */
    static List<Table> enabled(Table settings, String list) {
        return settings.tables(list).stream()
                .filter(each -> each.flag("enable"))
                .toList();
    }

    static final class Server implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return MqttServers.isValid(text);
        }
    }

    static final class Authorities implements Predicate<String> {
        @Override
        public boolean test(String text) {
            try {
                return text.isEmpty()
                        || !KeyMaterial.authorities("root_cert_pem", text).isEmpty();
            } catch (IllegalArgumentException e) {
                return false;
            }
        }
    }

    static final class PlainFilter implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return !text.contains("\"")
                    && TopicFilter.parse(text)
                            .filter(filter -> filter.kind() == TopicFilter.Kind.PLAIN)
                            .isPresent();
        }
    }

    static final class TenantName implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return text.isEmpty() || Tenant.isValidName(text);
        }
    }

    static final class Prefix implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return text.isEmpty()
                    || (text.length() <= MAX_PREFIX_CHARS
                            && text.endsWith("/")
                            && !text.startsWith("$")
                            && !Topics.hasControl(text)
                            && Topics.isValidName(text));
        }
    }

    static final class Check implements SettingsCheck {
        @Override
        public List<Finding> check(Table settings) {
            Set<String> names = new HashSet<>();
            List<Finding> findings = new ArrayList<>();
            for (String list : List.of("links", "grants")) {
                for (Table link : enabled(settings, list)) {
                    if (link.has("name") && !names.add(link.text("name"))) {
                        findings.add(Finding.invalid(
                                link.path() + "name", link.path() + "name: duplicate link name " + link.text("name")));
                    }
                    link.require("in", "out").ifPresent(findings::add);
                }
            }
            Set<String> hashes = new HashSet<>();
            for (Table grant : enabled(settings, "grants")) {
                if (grant.has("secret_hash")
                        && !hashes.add(grant.text("secret_hash").toLowerCase(Locale.ROOT))) {
                    findings.add(
                            Finding.invalid(
                                    grant.path() + "secret_hash",
                                    grant.path()
                                            + "secret_hash: another grant has the same secret, so each site could open both links; generate one for each"));
                }
                grant.require("username", "secret_hash").ifPresent(findings::add);
                if (grant.has("username") && grant.has("secret_hash")) {
                    findings.add(Finding.invalid(
                            grant.path() + "secret_hash",
                            grant.path() + "secret_hash: a grant has either username or secret_hash; remove one"));
                }
            }
            return findings;
        }

        @Override
        public List<Finding> checkStart(Table settings, Map<String, Object> node) {
            String plugins = Arrays.deepToString(new Object[] {node.get("plugins.default_startups")});
            return enabled(settings, "grants").stream()
                    .filter(grant -> grant.has("username") && !plugins.contains("rmqtt-auth-"))
                    .limit(1)
                    .map(
                            grant -> new Finding(
                                    grant.path() + "username",
                                    Finding.Kind.WARNING,
                                    "no rmqtt-auth plug-in is started: unless a client certificate or a rule verifies a grant's user name, its link is refused from other machines; use secret_hash instead"))
                    .toList();
        }

        @Override
        public List<Finding> checkUsable(Table settings, Function<String, Path> files) {
            return enabled(settings, "links").stream()
                    .flatMap(link -> new FileChecks(link, files)
                                    .authorities("root_cert")
                                    .identity("client_cert", "client_key", "client_key_password")
                                    .findings()
                                    .stream())
                    .toList();
        }
    }
}
