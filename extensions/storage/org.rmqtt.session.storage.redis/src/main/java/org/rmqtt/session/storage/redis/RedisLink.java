package org.rmqtt.session.storage.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import redis.clients.jedis.Connection;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.PushConsumerChain;
import redis.clients.jedis.SslOptions;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.exceptions.JedisMovedDataException;
import redis.clients.jedis.util.RedisInputStream;

/**
 * A connection to the server that has some keys. In a cluster that may be another one than those that are known: then it says so,
 * and the next connection goes there. Used by one thread at a time.
 */
final class RedisLink implements Closeable {
    private static final int CONNECT_MILLIS = 5000;

    /** The errors of a server, proxy or ACL that does not offer a command. */
    private static final Pattern NOT_OFFERED =
            Pattern.compile("(?i)NOPERM|unknown|unsupported|disabled|not (supported|allowed)");

    private final KnownServers known;
    private final int timeoutMillis;
    private Connection connection;

    /** The next one to be tried. */
    private int next;

    /** Where another server has sent us; null if none has. */
    private RedisAddress better;

    private RedisAddress address;
    private int connections;

    /**
     * A link that is not connected.
     *
     * @param timeoutMillis how long an answer may take; 0 for ever
     */
    RedisLink(KnownServers known, int timeoutMillis) {
        this.known = known;
        this.timeoutMillis = timeoutMillis;
    }

    /** Connects if it is not connected; true if it was not. */
    boolean connect() throws IOException {
        if (connection != null) {
            return false;
        }
        address = better == null ? known.forAttempt(next++) : better;
        better = null;
        try {
            connection =
                    new Connection(
                            new HostAndPort(address.host(), address.port()),
                            DefaultJedisClientConfig.builder()
                                    .resp2()
                                    .connectionTimeoutMillis(CONNECT_MILLIS)
                                    .socketTimeoutMillis(timeoutMillis)
                                    .sslOptions(address.isSecure() ? SslOptions.defaults() : null)
                                    .user(address.user())
                                    .password(address.password())
                                    .database(address.database())
                                    .clientName("rmqtt")
                                    .build()) {
                        @Override
                        protected Object protocolRead(RedisInputStream in, PushConsumerChain pushes) {
                            return BoundedReply.read(in, Runtime.getRuntime().maxMemory() / 4);
                        }
                    };
            connections++;
            return true;
        } catch (JedisException e) {
            throw failure(e);
        }
    }

    /** Sends a script, perhaps later. */
    void send(List<byte[]> script) throws IOException {
        try {
            connection.sendCommand(Protocol.Command.EVAL, script.toArray(byte[][]::new));
        } catch (JedisException e) {
            throw failure(e);
        }
    }

    /** Waits for the answer to the oldest script that has none. */
    Object receive() throws IOException {
        try {
            return connection.getOne();
        } catch (JedisMovedDataException e) {
            HostAndPort there = e.getTargetNode();
            better = address.at(there.getHost(), there.getPort());
            close();
            throw new MovedException(address + " reports that the keys have moved to " + better);
        } catch (JedisException e) {
            throw failure(e);
        }
    }

    /** Sends a script and waits for its answer. */
    Object call(List<byte[]> script) throws IOException {
        send(script);
        return receive();
    }

    /** Discards the replies that are outstanding. The next connection goes to the same server. */
    void reset() {
        better = address;
        close();
    }

    /** How many connections it has made. */
    int connections() {
        return connections;
    }

    /** The reply to a command as text; empty if the server does not offer the command. No other reply may be outstanding. */
    Optional<String> query(Protocol.Command command, String... arguments) throws IOException {
        try {
            connection.sendCommand(command, arguments);
            Object reply = connection.getOne();
            return Optional.of(reply instanceof byte[] text ? new String(text, UTF_8) : String.valueOf(reply));
        } catch (JedisException e) {
            if (e instanceof JedisDataException
                    && NOT_OFFERED.matcher(String.valueOf(e.getMessage())).find()) {
                return Optional.empty();
            }
            throw failure(e);
        }
    }

    /** Asks for the nodes of the server's cluster, which later connections can go to; empty for a standalone server. */
    List<ClusterNode> learnCluster() throws IOException {
        List<ClusterNode> nodes =
                ClusterNode.parse(query(Protocol.Command.CLUSTER, "NODES").orElse(""));
        known.learn(address, nodes);
        return nodes;
    }

    private IOException failure(JedisException e) {
        close();
        Throwable cause = e;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return new IOException("Redis at " + address + ": " + cause.getMessage(), e);
    }

    /** Another server has the keys: the next connection goes there. */
    static final class MovedException extends IOException {
        private static final long serialVersionUID = 1;

        MovedException(String message) {
            super(message);
        }
    }

    @Override
    public void close() {
        Connection old = connection;
        connection = null;
        if (old != null) {
            try {
                old.close();
            } catch (JedisException e) {
                // it was broken
            }
        }
    }
}
