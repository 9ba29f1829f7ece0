package org.rmqtt.link;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.tenant.Tenant;

/** One version of a grant, which its connections share until it is revoked. Thread-safe. */
final class ActiveGrant {

    /** Besides the current control connection there may be a test, and some whose end has not been noticed. */
    static final int MAX_CONTROL_CONNECTIONS = 8;

    private static final String HASH_PREFIX = "sha256:";

    private final Table settings;
    private final GrantScope in;
    private final GrantScope out;
    private final LongAdder withheld;
    private final Deque<GrantedConnection> controlConnections = new ArrayDeque<>();
    private volatile String revocation = "";

    /** The previous version passes on its count. */
    ActiveGrant(Table settings, @Nullable ActiveGrant previous) {
        this.settings = settings;
        this.in = new GrantScope(settings.texts("in"));
        this.out = new GrantScope(settings.texts("out"));
        this.withheld = previous == null ? new LongAdder() : previous.withheld;
    }

    Table settings() {
        return settings;
    }

    GrantScope in() {
        return in;
    }

    GrantScope out() {
        return out;
    }

    /** Counts the messages that were outside the grant, in both directions. */
    LongAdder withheld() {
        return withheld;
    }

    boolean hasSecret() {
        return !settings.text("secret_hash").isEmpty();
    }

    /** Compares in constant time. */
    boolean isSecret(byte @Nullable [] password) {
        if (!hasSecret() || password == null || password.length == 0) {
            return false;
        }
        byte[] expected = HexFormat.of().parseHex(settings.text("secret_hash").substring(HASH_PREFIX.length()));
        try {
            return MessageDigest.isEqual(MessageDigest.getInstance("SHA-256").digest(password), expected);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available in this JVM", e);
        }
    }

    boolean isUser(@Nullable String username) {
        String granted = settings.text("username");
        return !hasSecret() && !granted.isEmpty() && granted.equals(username);
    }

    /** The name of a grant's tenant, or an empty string for none. It is absent if the grant's user brings its own. */
    static Optional<String> tenantOf(Table grant) {
        return Optional.of(grant.text("tenant"))
                .filter(name -> !name.isEmpty() || !grant.text("secret_hash").isEmpty());
    }

    /** Null stands for no tenant. */
    boolean allows(@Nullable Tenant tenant) {
        return tenantOf(settings).stream().allMatch(name -> name.equals(tenant == null ? "" : tenant.name()));
    }

    /** Why its connections must end; empty while it is in effect. */
    String revocation() {
        return revocation;
    }

    void revoke(String reason) {
        revocation = reason;
    }

    /** Revokes the oldest control connection if there are too many, since session limits do not apply to a link. */
    synchronized void addControl(GrantedConnection connection) {
        controlConnections.add(connection);
        if (controlConnections.size() > MAX_CONTROL_CONNECTIONS) {
            controlConnections.remove().revoke("the link has too many control connections");
        }
    }

    synchronized void removeControl(GrantedConnection connection) {
        controlConnections.remove(connection);
    }
}
