package org.rmqtt.auth.ldap;

import com.unboundid.ldap.sdk.ExtendedResult;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPConnectionOptions;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.LDAPURL;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.extensions.StartTLSExtendedRequest;
import com.unboundid.util.ssl.HostNameSSLSocketVerifier;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import javax.net.ssl.SSLContext;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.http.HostConnector;
import org.rmqtt.api.tls.ClientTls;

/** The connections to one server. At most one is idle for each thread that uses them. Thread-safe. */
final class Connections implements AutoCloseable {
    private final LDAPURL url;
    private final boolean startsTls;
    private final SSLContext tls;
    private final LDAPConnectionOptions options = new LDAPConnectionOptions();
    private final BlockingQueue<LDAPConnection> idle;
    private volatile boolean isClosed;

    /** Begins with a bind, since the connection has the identity of its last use. */
    @FunctionalInterface
    interface Use<T> {
        T with(LDAPConnection connection) throws LDAPException;
    }

    /** The server has failed, so that another one may succeed. */
    static final class Unreachable extends LDAPException {
        private static final long serialVersionUID = 1;

        Unreachable(LDAPException cause) {
            super(cause.getResultCode(), cause.getMessage(), cause);
        }
    }

    /** {@code authorities} is null for those of the JDK. Does not connect. */
    Connections(String address, LdapConfig config, Path authorities) {
        url = parse(address);
        startsTls = config.starttls();
        tls = isEncrypted() ? ClientTls.context(authorities, null) : null;
        int millis = (int) ConfigValues.parseDuration(config.timeout()).toMillis();
        options.setConnectTimeoutMillis(millis);
        options.setResponseTimeoutMillis(millis);
        options.setUseSynchronousMode(true);
        options.setSSLSocketVerifier(new HostNameSSLSocketVerifier(true));
        idle = new ArrayBlockingQueue<>(config.pool__size());
    }

    private static LDAPURL parse(String text) {
        try {
            return new LDAPURL(text);
        } catch (LDAPException e) {
            throw new IllegalArgumentException("url is not valid: " + e.getMessage(), e);
        }
    }

    LDAPURL url() {
        return url;
    }

    private boolean isSecureUrl() {
        return url.getScheme().equals("ldaps");
    }

    boolean isEncrypted() {
        return startsTls || isSecureUrl();
    }

    /** Blocks. An idle connection may have been closed by the server, so its failure is retried on a new one. */
    <T> T use(Use<T> use) throws LDAPException {
        LDAPConnection old = idle.poll();
        if (old != null) {
            try {
                return use(old, use);
            } catch (LDAPException e) {
                if (e.getResultCode().isConnectionUsable()) {
                    throw e;
                }
            }
        }
        LDAPConnection fresh;
        try {
            fresh = open();
        } catch (LDAPException e) {
            throw new Unreachable(e);
        }
        try {
            return use(fresh, use);
        } catch (LDAPException e) {
            throw e.getResultCode().isConnectionUsable() ? e : new Unreachable(e);
        }
    }

    private <T> T use(LDAPConnection connection, Use<T> use) throws LDAPException {
        boolean isIdle = false;
        try {
            T result = use.with(connection);
            isIdle = idle.offer(connection);
            return result;
        } finally {
            if (!isIdle) {
                connection.close();
            } else if (isClosed) {
                close();
            }
        }
    }

    private InetAddress address() throws LDAPException {
        try {
            Duration timeout = Duration.ofMillis(options.getConnectTimeoutMillis());
            return HostConnector.reachable(url.getHost(), url.getPort(), timeout)
                    .getAddress();
        } catch (IOException e) {
            throw new LDAPException(ResultCode.CONNECT_ERROR, "failed to connect to " + url.getHost() + ": " + e, e);
        }
    }

    private LDAPConnection open() throws LDAPException {
        LDAPConnection connection = new LDAPConnection(isSecureUrl() ? tls.getSocketFactory() : null, options);
        try {
            connection.connect(url.getHost(), address(), url.getPort(), options.getConnectTimeoutMillis());
            if (startsTls) {
                ExtendedResult result = connection.processExtendedOperation(new StartTLSExtendedRequest(tls));
                if (result.getResultCode() != ResultCode.SUCCESS) {
                    throw new LDAPException(result);
                }
            }
            return connection;
        } catch (LDAPException e) {
            connection.close();
            throw e;
        }
    }

    @Override
    public void close() {
        isClosed = true;
        for (LDAPConnection next = idle.poll(); next != null; next = idle.poll()) {
            next.close();
        }
    }
}
