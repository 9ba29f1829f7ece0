package org.rmqtt.auth.file;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.function.Predicate;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.auth.file.DynamicSecurity.Access;
import org.rmqtt.auth.file.DynamicSecurity.Result;

/** Mosquitto's authorization: reserved topics first, then dynamic security, then the ACL file. Thread-safe. */
public final class TopicAccess {
    private static final String SHARE = "$share/";
    private static final String BRIDGE_STATE = "$SYS/broker/connection/+/state";

    private final @Nullable LoadedFile<AclFile> acl;
    private final @Nullable LoadedFile<DynamicSecurity> dynamic;

    TopicAccess(@Nullable LoadedFile<AclFile> acl, @Nullable LoadedFile<DynamicSecurity> dynamic) {
        this.acl = acl;
        this.dynamic = dynamic;
    }

    /**
     * Reads the files once, for {@code rmqttd import}.
     *
     * @throws IllegalArgumentException if one is invalid
     */
    public static TopicAccess read(@Nullable Path aclFile, @Nullable Path dynamicSecurityFile) {
        AccessFiles files = new AccessFiles();
        return new TopicAccess(
                aclFile == null ? null : files.acl(aclFile),
                dynamicSecurityFile == null ? null : files.dynamicSecurity(dynamicSecurityFile));
    }

    /** Whether a client that is not connected may publish to a topic. */
    public boolean mayPublish(String clientId, @Nullable String username, String topic) {
        InetSocketAddress nowhere = new InetSocketAddress(0);
        ConnectionInfo connection = new ConnectionInfo("", nowhere, nowhere, null, ConnectionPolicy.DEFAULT);
        Verdict verdict = publish(new ClientInfo(clientId, username, MqttVersion.V5, false, connection), topic);
        return !(verdict instanceof Verdict.Known known) || known.allowed();
    }

    static Verdict.Known verdict(boolean allowed, String reason) {
        return new Verdict.Known(allowed, reason, false, Verdict.UNTIL_CHANGE);
    }

    boolean hasRules() {
        return acl != null || dynamic != null;
    }

    boolean checksSubscriptions() {
        return dynamic != null;
    }

    Verdict publish(ClientInfo client, String topic) {
        // commands for dynamic security contain passwords, and Mosquitto does not route them
        if (topic.startsWith("$share")
                || topic.startsWith("$CONTROL/")
                || (topic.startsWith("$SYS") && !Topics.matches(BRIDGE_STATE, topic))) {
            return verdict(false, "the topic is reserved for the broker");
        }
        if (dynamic != null) {
            Result result = dynamic.content().rules(client, Access.SEND, false).decide(topic);
            if (result != Result.DEFER || acl == null) {
                return verdict(result == Result.ALLOW, "dynamic security");
            }
        }
        return acl == null
                ? new Verdict.Abstain(Verdict.UNTIL_CHANGE)
                : acl.content().publish(client, topic);
    }

    Predicate<String> readable(ClientInfo client) {
        Predicate<String> otherwise =
                acl == null ? topic -> dynamic == null : acl.content().readable(client);
        if (dynamic == null) {
            return otherwise;
        }
        DynamicSecurity.Rules rules = dynamic.content().rules(client, Access.RECEIVE, false);
        return topic -> {
            Result result = rules.decide(topic);
            return result == Result.DEFER ? otherwise.test(topic) : result == Result.ALLOW;
        };
    }

    /** Checks a filter as it is written. An ACL file allows every filter. */
    boolean acceptsFilter(ClientInfo client, String filter, boolean isUnsubscribe) {
        if (dynamic == null) {
            return true;
        }
        Result result = dynamic.content()
                .rules(client, isUnsubscribe ? Access.UNSUBSCRIBE : Access.SUBSCRIBE, Topics.hasWildcard(filter))
                .decide(filter);
        return result == Result.DEFER ? acl != null : result == Result.ALLOW;
    }

    /** Whether the client may have a filter on its own, or in a shared group that an ACL names. */
    boolean maySubscribe(ClientInfo client, String filter) {
        return dynamic == null
                || acceptsFilter(client, filter, false)
                || dynamic.content().rules(client, Access.SUBSCRIBE, false).acls().stream()
                        .filter(rule -> rule.topic().startsWith(SHARE))
                        .map(rule -> rule.topic().split("/", -1)[1].replaceFirst("^[+#]$", "any"))
                        .anyMatch(group -> acceptsFilter(client, SHARE + group + "/" + filter, false));
    }
}
