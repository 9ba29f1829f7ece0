package org.rmqtt.auth.file;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.commons.codec.digest.DigestUtils;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Verdict;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides by the {@code acl_file}, and abstains without one. It denies everything until it is configured. */
final class FileAuthorizer {
    private static final Logger LOG = LoggerFactory.getLogger(FileAuthorizer.class);
    private static final Verdict SUBSCRIBES = new Verdict.Known(
            true, "acl_file allows every subscription and filters messages on delivery", false, Verdict.UNTIL_CHANGE);

    /** Null until it is configured; empty without a file. */
    private volatile Optional<AclFile> rules;

    private volatile Map<String, String> digest = Map.of();
    private volatile String rejection = "";

    /** Guarded by the caller; null if there is none. */
    private WatchedFile file;

    /** Uses a file, or none for null; changes nothing if it throws an {@link IllegalArgumentException}. */
    void configure(Path path) {
        WatchedFile next = path == null ? null : new WatchedFile(path);
        load(next);
        file = next;
    }

    private void load(WatchedFile from) {
        try {
            String text = from == null ? null : from.read();
            rules = Optional.ofNullable(text).map(all -> new AclFile(from.path(), all));
            digest = text == null
                    ? Map.of()
                    : Map.of(
                            "content",
                            DigestUtils.sha256Hex(String.join("\n", text.lines().toList())));
            rejection = "";
        } catch (IOException e) {
            throw new IllegalArgumentException(new PasswordFile(from.path()).describe(e), e);
        }
    }

    /** Reads the file if it has changed; gives whether the rules have. */
    boolean reload() {
        if (file == null || !file.isDue()) {
            return false;
        }
        try {
            load(file);
            LOG.info("Reloaded ACL file {}", file.path());
            return true;
        } catch (IllegalArgumentException e) {
            rejection = "The previous rules remain in effect: " + e.getMessage();
            LOG.error("{}", rejection);
            return false;
        }
    }

    /** Why an edit is not in force; empty if it is. */
    String rejection() {
        return rejection;
    }

    Verdict authorize(ClientInfo client, Authorizer.Action action, String topic) {
        Optional<AclFile> now = rules;
        if (now == null) {
            return new Verdict.Unavailable("acl_file failed to load", true);
        }
        return now.map(acl -> action == Authorizer.Action.SUBSCRIBE ? SUBSCRIBES : acl.publish(client, topic))
                .orElse(new Verdict.Abstain(Verdict.UNTIL_CHANGE));
    }

    Authorizer.Stance stance(Authorizer.Action action) {
        Optional<AclFile> now = rules;
        if (now != null && now.isEmpty()) {
            return Authorizer.Stance.ABSTAINS;
        }
        return now != null && action == Authorizer.Action.SUBSCRIBE
                ? Authorizer.Stance.ALLOWS
                : Authorizer.Stance.DECIDES;
    }

    Predicate<String> readable(ClientInfo client) {
        Optional<AclFile> now = rules;
        return now == null
                ? topic -> false
                : now.map(acl -> acl.readable(client)).orElse(null);
    }

    /** The file is edited by hand; nodes only compare it. */
    ConfigScope scope() {
        return new ConfigScope() {
            @Override
            public String name() {
                return "acl_file";
            }

            @Override
            public Map<String, String> values() {
                return digest;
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
