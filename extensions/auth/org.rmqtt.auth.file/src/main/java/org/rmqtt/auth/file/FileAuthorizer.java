package org.rmqtt.auth.file;

import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Verdict;

/**
 * Decides by the table of the client's listener, or else by the {@code acl_file}, and abstains without either. It denies everything
 * until it is configured.
 */
final class FileAuthorizer {
    private static final Verdict SUBSCRIBES = new Verdict.Known(
            true, "acl_file allows every subscription and filters messages on delivery", false, Verdict.UNTIL_CHANGE);

    private record Rules(
            Optional<LoadedFile<AclFile>> acl, Map<String, ListenerAccess> listeners, List<LoadedFile<?>> files) {}

    /** Null until it is configured. */
    private volatile Rules rules;

    /** Reads the files of the settings; changes nothing if it throws an {@link IllegalArgumentException}. */
    void configure(Table settings, Function<String, Path> paths) {
        AccessFiles files = new AccessFiles();
        Optional<LoadedFile<AclFile>> acl = Optional.of(settings.text("acl_file"))
                .filter(name -> !name.isEmpty())
                .map(paths)
                .map(files::acl);
        Map<String, ListenerAccess> listeners = new HashMap<>();
        for (Table table : settings.tables("listeners")) {
            ListenerAccess access =
                    new ListenerAccess(table, paths, files, paths.apply(settings.text("password_file")));
            table.texts("names").forEach(name -> listeners.put(name, access));
        }
        rules = new Rules(acl, listeners, files.all());
    }

    private List<LoadedFile<?>> files() {
        Rules now = rules;
        return now == null ? List.of() : now.files;
    }

    Collection<ListenerAccess> listeners() {
        Rules now = rules;
        return now == null ? List.of() : now.listeners.values();
    }

    /** The table of a client's listener. */
    Optional<ListenerAccess> listenerOf(ClientInfo client) {
        Rules now = rules;
        return Optional.ofNullable(
                now == null ? null : now.listeners.get(client.connection().listener()));
    }

    /** Reads the files that have changed; gives whether the rules have. */
    boolean reload() {
        boolean hasChanged = false;
        for (LoadedFile<?> file : files()) {
            hasChanged |= file.reload();
        }
        return hasChanged;
    }

    /** Why an edit is not in force; empty if it is. */
    String rejection() {
        return files().stream()
                .map(LoadedFile::rejection)
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
    }

    Verdict authorize(ClientInfo client, Authorizer.Action action, String topic, boolean retain) {
        Rules now = rules;
        if (now == null) {
            return new Verdict.Unavailable("acl_file failed to load", true);
        }
        ListenerAccess listener = now.listeners.get(client.connection().listener());
        if (listener != null) {
            return listener.authorize(client, action, topic, retain);
        }
        return now.acl
                .map(acl -> action == Authorizer.Action.SUBSCRIBE
                        ? SUBSCRIBES
                        : acl.content().publish(client, topic))
                .orElse(new Verdict.Abstain(Verdict.UNTIL_CHANGE));
    }

    Authorizer.Stance stance(ClientInfo client, Authorizer.Action action) {
        Rules now = rules;
        if (now == null) {
            return Authorizer.Stance.DECIDES;
        }
        ListenerAccess listener = now.listeners.get(client.connection().listener());
        if (listener != null) {
            return listener.stance(action);
        }
        if (now.acl.isEmpty()) {
            return Authorizer.Stance.ABSTAINS;
        }
        return action == Authorizer.Action.SUBSCRIBE ? Authorizer.Stance.ALLOWS : Authorizer.Stance.DECIDES;
    }

    Predicate<String> readable(ClientInfo client) {
        Rules now = rules;
        if (now == null) {
            return topic -> false;
        }
        ListenerAccess listener = now.listeners.get(client.connection().listener());
        return listener != null
                ? listener.readable(client)
                : now.acl.map(acl -> acl.content().readable(client)).orElse(null);
    }

    private Map<String, String> digests() {
        List<LoadedFile<?>> files = files();
        return files.isEmpty()
                ? Map.of()
                : Map.of("content", files.stream().map(LoadedFile::digest).collect(Collectors.joining(" ")));
    }

    /** The files are edited by hand; nodes only compare them. */
    ConfigScope scope() {
        return new ConfigScope() {
            @Override
            public String name() {
                return "acl_file";
            }

            @Override
            public Map<String, String> values() {
                return digests();
            }

            @Override
            public void check(Map<String, String> changes) {
                throw new IllegalArgumentException(
                        "acl_file cannot be changed through the API; edit the file on each node");
            }

            @Override
            public void apply(Map<String, String> changes) {
                check(changes);
            }
        };
    }
}
