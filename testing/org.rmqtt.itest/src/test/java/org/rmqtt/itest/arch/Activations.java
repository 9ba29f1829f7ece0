package org.rmqtt.itest.arch;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.config.ConfigFile;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.config.Table;
import org.rmqtt.config.key.PluginCatalog;

/**
 * Runs the code that turns a component's properties into its objects when it is activated, up to where it would open a socket or
 * start a thread. That code is private to its bundle, hence the reflection. A new plug-in needs a case here.
 */
final class Activations {
    private static final Settings SETTINGS = new Settings("test");
    private static final Map<String, String> SECTIONS = Map.of(
            "node", "core.broker.BrokerComponent$Config",
            "mqtt", "core.broker.MqttComponent$Config",
            "log", "runtime.log.LogSettings$Config",
            "console", "console.ConsoleSecurity$Config",
            "shell", "shell.ShellServer$Config",
            "listener", "transport.listener.ListenerConfig");

    private static final Map<Class<?>, KeySchema> SCHEMAS = new HashMap<>();
    private static final Map<String, Object> BRIDGE_PLUGINS = new HashMap<>();

    private final Class<?> type;
    private final Map<String, Object> properties;
    private final Path directory;
    private final Function<String, Path> files;

    private Activations(Class<?> type, Map<String, Object> properties, Path directory) {
        this.type = type;
        this.properties = properties;
        this.directory = directory;
        files = name -> ConfigFile.beside(directory.resolve("rmqtt.toml").toString(), name);
    }

    /** Why a plug-in, or the component of a section, rejects its properties. */
    static Optional<String> failure(String name, PluginCatalog catalog, Map<String, Object> values, Path directory) {
        String type = SECTIONS.containsKey(name)
                ? SECTIONS.get(name)
                : catalog.declaration(name).orElseThrow().type().substring("org.rmqtt.".length());
        try {
            new Activations(load(type), values, directory).activate(name);
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(e.toString());
        }
    }

    private Object config() {
        return SETTINGS.as(type, properties);
    }

    private Table table() {
        return SCHEMAS.computeIfAbsent(type, KeySchema::of).read(properties).usable();
    }

    private void activate(String name) {
        switch (name.replaceFirst("^rmqtt-", "")) {
            case "mqtt",
                    "console",
                    "shell",
                    "retainer",
                    "sparkplug",
                    "p2p-messaging",
                    "bridge-origin",
                    "shared-subscription" -> config();
            case "node" -> call("core.broker.BrokerComponent", "thresholds", config());
            case "log" -> {
                call("runtime.log.LogSettings$Checked", "of", config());
                call("runtime.log.LogCheck", "requireFilters", table().texts("trace_topics"));
            }
            case "listener" -> call("transport.listener.ListenerSettingsParser", "parse", "test", properties);
            case "acl" -> create("acl.RuleBook", List.of((String[]) call(config(), "rules")), false);
            case "auth-file" -> call(create("auth.file.FileAuthorizer"), "configure", table(), files);
            case "auth-http" -> authHttp();
            case "auth-jwt" -> {
                create("auth.jwt.ClaimRules", config(), properties);
                call("auth.jwt.KeyRing", "of", config(), files, inert(ScheduledExecutorService.class));
            }
            case "auth-ldap" -> {
                table();
                create("auth.ldap.Directory", config());
            }
            case "auth-sql" -> call("auth.sql.Database", "source", table().text("url"));
            case "auto-subscription" -> call("topic.rule.AutoFilter", "all", table());
            case "ban" -> create("ban.BanRules", config(), null, new LongAdder());
            case "flapping" -> call("flapping.Rule", "all", table());
            case "cluster-broadcast" -> broadcast();
            case "cluster-raft" -> {
                call("cluster.raft.settings.SettingsReader", "read", config(), 1L, directory);
                call("cluster.raft.settings.SettingsReader", "terms", config());
            }
            case "http-api" -> {
                // the API starts with a weak token, but refuses it
                if (call(call("http.api.http.ApiSettings", "of", properties), "token") instanceof String token
                        && !token.isEmpty()) {
                    call(create("http.api.http.MainTokenCheck"), "test", token);
                }
            }
            case "message-storage" -> {
                call("message.storage.MessageStorage", "bounds", properties);
                redis();
            }
            case "session-storage" -> {
                call("session.storage.Place", "of", config(), "1", directory);
                redis();
            }
            case "oidc" -> call("oidc.OidcSettings", "of", properties, files);
            case "opentelemetry" -> call("opentelemetry.OtlpSettings", "of", properties);
            case "acme" -> call("acme.AcmeSettings", "of", properties);
            case "queue" -> queues();
            case "link" -> call(create("link.LinkPlugin"), "enabledBridges", properties);
            case "sys-topic" -> call("sys.topic.SysTopic", "wanted", properties);
            case "tenants" -> call("tenants.TenantPolicy", "of", properties);
            case "topic-rewrite" -> create("topic.rule.RewriteRules", table().tables("rules"));
            case "web-hook" -> call("web.hook.HookSettings", "of", properties);
            default -> bridges(name);
        }
    }

    private void authHttp() {
        Object config = config();
        for (String request : List.of("http_auth_req", "http_acl_req")) {
            String method = request.replace("_", "__");
            Object url = call(config, method + "_url");
            call("auth.http.RequestForm", "of", request, url, call(config, method + "_method"), properties);
        }
    }

    private void broadcast() {
        Object component = create("cluster.broadcast.BroadcastComponent");
        call(component, "read", config());
    }

    private void redis() {
        Table settings = table();
        String kind = settings.text("storage.type");
        String key = "storage." + kind + ".";
        if (kind.startsWith("redis")) {
            List<String> urls =
                    kind.equals("redis") ? List.of(settings.text(key + "url")) : settings.texts(key + "urls");
            call("session.storage.redis.RedisPlace", "of", SETTINGS, key, urls, settings.text(key + "prefix"), 0L, "1");
        }
    }

    private void queues() {
        List<?> definitions = (List<?>) call("queue.QueueDefinition", "read", properties);
        if (definitions.size() < table().tables("queues").size()) {
            throw new IllegalArgumentException("a queue is skipped");
        }
        for (Object definition : definitions) {
            call(definition, "settings");
            call(definition, "groups");
        }
    }

    private void bridges(String name) {
        Object plugin = BRIDGE_PLUGINS.computeIfAbsent(bridgeComponent(name), Activations::create);
        for (Object bridge : (List<?>) call(plugin, "enabledBridges", properties)) {
            Object meters = create("bridge.Meters", name);
            Object site = create(
                    "bridge.Site", inert(BundleContext.class), inert(BrokerRuntime.class), name, bridge, meters, null);
            call(plugin, "routes", bridge);
            call(plugin, "isShared", bridge);
            call(plugin, "link", site);
        }
    }

    private static String bridgeComponent(String name) {
        String system = name.substring(name.lastIndexOf('-') + 1);
        String capitalized = Character.toUpperCase(system.charAt(0)) + system.substring(1);
        String direction = name.contains("-ingress-") ? "Ingress" : "Egress";
        return switch (system) {
            case "republish" -> "republish.Republish";
            case "influxdb" -> "bridge.http.InfluxEgress";
            case "reductstore" -> "bridge.reductstore.ReductEgress";
            default -> "bridge." + system + "." + capitalized + direction;
        };
    }

    private static <T> T inert(Class<T> service) {
        return service.cast(Proxy.newProxyInstance(
                service.getClassLoader(),
                new Class<?>[] {service},
                (proxy, method, arguments) -> method.getName().equals("nodeId") ? (Object) 1L : null));
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName("org.rmqtt." + name);
        } catch (ClassNotFoundException e) {
            throw new AssertionError("no activation is known for " + name, e);
        }
    }

    /** Without arguments, a component gets services that do nothing. */
    private static Object create(String name, @Nullable Object... arguments) {
        Constructor<?> constructor = Stream.of(load(name).getDeclaredConstructors())
                .filter(each -> arguments.length == 0 || each.getParameterCount() == arguments.length)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no such constructor of " + name));
        constructor.setAccessible(true);
        Object[] services = Stream.of(constructor.getParameterTypes())
                .map(each -> arguments.length == 0 && each.isInterface() ? inert(each) : null)
                .toArray();
        return invoke(() -> constructor.newInstance(arguments.length == 0 ? services : arguments));
    }

    /** The target is an object, or the name of a class. */
    private static Object call(Object target, String name, Object... arguments) {
        Class<?> owner = target instanceof String className ? load(className) : target.getClass();
        Method method = Stream.<Class<?>>iterate(owner, Objects::nonNull, Class::getSuperclass)
                .flatMap(each -> Stream.of(each.getDeclaredMethods()))
                .filter(each -> each.getName().equals(name) && each.getParameterCount() == arguments.length)
                .findFirst()
                .orElseThrow(() -> new AssertionError(owner + " has no method " + name));
        method.setAccessible(true);
        return invoke(() -> method.invoke(target, arguments));
    }

    private interface Invocation {
        Object run() throws ReflectiveOperationException;
    }

    private static Object invoke(Invocation invocation) {
        try {
            return invocation.run();
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw new IllegalArgumentException(e.getCause());
        } catch (ReflectiveOperationException | IllegalArgumentException e) {
            throw new AssertionError(e);
        }
    }
}
