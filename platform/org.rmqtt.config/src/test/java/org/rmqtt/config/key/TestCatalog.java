package org.rmqtt.config.key;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.config.Takes;
import org.rmqtt.api.tls.FileChecks;

/** A bundle that declares a few keys in place of the core, which is built after this module. */
public final class TestCatalog {
    private static final String JAR = "org.rmqtt.core-1.jar";
    private static final Path BUNDLES = write();

    private TestCatalog() {}

    @MoreKeys(withoutEffect = @MoreKeys.NoEffect(names = "cookie", why = "it is unused"))
    @interface Node {
        @Takes(from = "1", to = "2147483647")
        int id() default 1;

        @Takes(words = {"auto", "epoll"})
        String io() default "auto";
    }

    @interface Log {
        String level() default "info";

        String to() default "console";
    }

    @interface Mqtt {
        @Takes(from = "0")
        int max__sessions() default 0;

        int delayed__publish__max() default 0;

        boolean delayed__publish__immediate() default false;

        String mqueue__when__full() default "drop_oldest";

        String store__full_session__expiry__interval() default "0";
    }

    @interface Plugins {
        String dir() default "plugins/";

        String[] default__startups() default {};

        String[] disabled__default__startups() default {};
    }

    static final class ListenerCheck implements SettingsCheck {
        @Override
        public List<Finding> checkUsable(Table settings, Function<String, Path> files) {
            return new FileChecks(settings, files)
                    .identity("cert", "key", "key_password")
                    .findings();
        }
    }

    /** Needs the file {@code keys}, and reads a file for each server. */
    @MoreKeys(
            checks = GuardCheck.class,
            keys = {
                @MoreKeys.Key(name = "servers.#.name"),
                @MoreKeys.Key(name = "servers.#.ca"),
                @MoreKeys.Key(name = "zones.#.name", required = true, takes = @Takes(pattern = "\\w+")),
                @MoreKeys.Key(name = "node")
            })
    @interface Guard {
        String keys() default "";

        int priority() default 0;
    }

    static final class GuardCheck implements SettingsCheck {
        @Override
        public List<Finding> checkStart(Table settings, Map<String, Object> node) {
            return !settings.has("node") || settings.text("node").equals(String.valueOf(node.get("node.id")))
                    ? List.of()
                    : List.of(Finding.invalid("node", "it is another node"));
        }

        @Override
        public List<Finding> checkUsable(Table settings, Function<String, Path> files) {
            if (settings.text("keys").isEmpty()) {
                throw new IllegalArgumentException("keys is missing");
            }
            List<Finding> found = new ArrayList<>();
            if (!Files.exists(files.apply(settings.text("keys")))) {
                found.add(Finding.invalid("keys", settings.text("keys") + " does not exist"));
            }
            for (Table server : settings.tables("servers")) {
                found.addAll(new FileChecks(server, files).authorities("ca").findings());
            }
            return found;
        }

        @Override
        public List<String> checkRollback(Table settings, Path dataDir) {
            return List.of("the previous release ignores " + dataDir.resolve(settings.text("keys")));
        }
    }

    @MoreKeys(checks = ListenerCheck.class)
    @interface Listener {
        @Takes(Takes.Form.ADDRESS)
        String addr() default "";

        boolean enable() default true;

        boolean tcp__keepalive() default true;

        boolean proxy__protocol() default false;

        boolean delayed__publish() default true;

        boolean limit__subscription() default true;

        @Takes(words = {"false", "local", "true"})
        String allow__anonymous() default "false";

        String session__takeover() default "authorized";

        String[] trusted__proxies() default {};

        String ticket__secret__file() default "";

        String message__expiry__interval() default "5m";

        String session__expiry__interval() default "2h";

        int max__publishes__per__second() default 0;

        int max__connections__per__address() default 0;

        String cert() default "";

        String key() default "";

        String key__password() default "";

        @Takes(from = "1", to = "65535")
        int max__inflight() default 16;

        @Takes(from = "0")
        int max__mqueue__len() default 1000;
    }

    @interface Retainer {
        @Takes(from = "0")
        int max__retained__messages() default 0;
    }

    /** The catalog with these keys, and with those in a plug-in directory. */
    public static PluginCatalog with(@Nullable String pluginsDir) {
        return PluginCatalog.inFolder(BUNDLES.toString(), pluginsDir);
    }

    /** Adds the bundle to a directory of shipped bundles. */
    static void copyTo(Path directory) throws IOException {
        Files.copy(BUNDLES.resolve(JAR), directory.resolve(JAR), StandardCopyOption.REPLACE_EXISTING);
    }

    private static Path write() {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes()
                .putValue(
                        MoreKeys.HEADER,
                        String.join(
                                ",",
                                "rmqtt-node=" + Node.class.getName() + ";section=node",
                                "rmqtt-log=" + Log.class.getName() + ";section=log",
                                "rmqtt-mqtt=" + Mqtt.class.getName() + ";section=mqtt",
                                "rmqtt-plugins=" + Plugins.class.getName() + ";section=plugins",
                                "rmqtt-transport-listener=" + Listener.class.getName() + ";section=listener",
                                "rmqtt-guard=" + Guard.class.getName(),
                                "rmqtt-retainer=" + Retainer.class.getName()));
        try {
            Path directory = Files.createTempDirectory("bundles");
            Path jar = directory.resolve(JAR);
            directory.toFile().deleteOnExit();
            jar.toFile().deleteOnExit();
            new JarOutputStream(Files.newOutputStream(jar), manifest).close();
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
