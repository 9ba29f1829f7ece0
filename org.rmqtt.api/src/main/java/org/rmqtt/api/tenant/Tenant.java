package org.rmqtt.api.tenant;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Grant;

/**
 * A tenant, and the mapping between the local names that its clients use and the mounted names inside the broker. Mounted names
 * are stored, so their form stays. Immutable.
 *
 * <pre>
 *              local      mounted
 * client id    pump       $tenant/acme/pump
 * topic        a/b        $tenant/acme/a/b
 * $ topic      $app/b     $tenant/acme$/$app/b
 * </pre>
 *
 * <p>Topics that begin with {@code $} are mounted separately, so that a local {@code #} does not match them [MQTT-4.7.2-1].
 * Authenticators, authorizers, interceptors, limiters, auto-subscribers and {@code Addressing} get local names. Gatekeepers are
 * asked about both client ids. Everything else has mounted names, including a message's origin.
 */
public final class Tenant {
    /** What every mounted name begins with. */
    public static final String ROOT = "$tenant/";

    /** The attribute of the grant that has the tenant's name in a {@linkplain #localView local view}. */
    public static final String ATTRIBUTE = "rmqtt.tenant";

    private static final Pattern NAME = Pattern.compile("[^/+#$]{1,64}");

    /** Leaves room for the prefixes of the tenant and of the broker. */
    private static final int MAX_LOCAL_BYTES = Topics.MAX_BYTES - 1024;

    private final String name;
    private final String prefix;
    private final String dollarPrefix;

    /**
     * A tenant.
     *
     * @throws IllegalArgumentException if the name is not {@linkplain #isValidName valid}
     */
    public Tenant(String name) {
        if (!isValidName(name)) {
            throw new IllegalArgumentException(
                    "a tenant's name must have 1 to 64 characters, and no /, +, #, $ or control character");
        }
        this.name = name;
        prefix = ROOT + name + "/";
        dollarPrefix = ROOT + name + "$/";
    }

    /** Whether a name has 1 to 64 characters, and no {@code /}, {@code +}, {@code #}, {@code $} or control character. */
    public static boolean isValidName(String name) {
        return NAME.matcher(name).matches()
                && !Topics.hasControl(name)
                // an unpaired surrogate has no encoding of its own, so two such names would be stored as one
                && name.codePoints().noneMatch(c -> Character.getType(c) == Character.SURROGATE);
    }

    /** Whether a client id, topic or filter is below {@link #ROOT}. */
    public static boolean isMounted(String text) {
        return text.startsWith(ROOT);
    }

    /** The tenant of a mounted client id or topic; null for any other. */
    public static Tenant of(String mounted) {
        int end = isMounted(mounted) ? mounted.indexOf('/', ROOT.length()) : -1;
        if (end < 0) {
            return null;
        }
        String name = mounted.substring(ROOT.length(), mounted.charAt(end - 1) == '$' ? end - 1 : end);
        return isValidName(name) ? new Tenant(name) : null;
    }

    /** A client with its local client id and the {@link #ATTRIBUTE}; the same object if it has no tenant. */
    public static ClientInfo localView(ClientInfo client) {
        Tenant tenant = of(client.clientId());
        if (tenant == null || !client.clientId().startsWith(tenant.prefix)) {
            return client;
        }
        Grant grant = client.grant();
        Map<String, String> attributes = new HashMap<>(grant.attributes());
        Map<String, List<String>> lists = new HashMap<>(grant.lists());
        attributes.put(ATTRIBUTE, tenant.name);
        lists.remove(ATTRIBUTE);
        return new ClientInfo(
                tenant.localClientId(client.clientId()),
                client.username(),
                client.version(),
                client.superuser(),
                client.connection(),
                new Grant(attributes, grant.endMillis(), grant.rules(), lists, grant.limits(), grant.deadlineMillis()),
                client.password(),
                client.isUsernameVerified());
    }

    /** Its name. */
    public String name() {
        return name;
    }

    /** The mounted form of a local client id. */
    public String mountClientId(String clientId) {
        return prefix + clientId;
    }

    /** The local form of a client id; null if it is not this tenant's. */
    public String localClientId(String mounted) {
        return mounted.startsWith(prefix) ? mounted.substring(prefix.length()) : null;
    }

    /** The mounted form of a local topic name, or of a filter without {@code $share} and the like; null if it is too long. */
    public String mount(String topic) {
        if (topic.length() > MAX_LOCAL_BYTES / 3 && topic.getBytes(StandardCharsets.UTF_8).length > MAX_LOCAL_BYTES) {
            return null;
        }
        return (topic.startsWith("$") ? dollarPrefix : prefix) + topic;
    }

    /** The local form of a topic name or filter; null if it is not this tenant's. */
    public String local(String mounted) {
        boolean isDollar = mounted.startsWith(dollarPrefix);
        int start = (isDollar ? dollarPrefix : prefix).length();
        return (isDollar || mounted.startsWith(prefix))
                        && mounted.length() > start
                        && mounted.startsWith("$", start) == isDollar
                ? mounted.substring(start)
                : null;
    }

    /** The mounted form of a local filter; null if it is too long. A shared group is one per filter, and so one per tenant. */
    public TopicFilter mount(TopicFilter filter) {
        return mount(filter.text()) == null ? null : replace(filter, mount(filter.filter()));
    }

    /** The local form of a filter; null if it is not this tenant's. */
    public TopicFilter local(TopicFilter mounted) {
        String local = local(mounted.filter());
        return local == null ? null : replace(mounted, local);
    }

    private static TopicFilter replace(TopicFilter old, String filter) {
        String head = old.text().substring(0, old.text().length() - old.filter().length());
        return new TopicFilter(head + filter, old.kind(), old.group(), old.limit(), filter);
    }

    /**
     * Properties with a mounted Response Topic, so that a responder outside the tenant cannot be directed to another tenant's
     * topic; null if it is too long.
     */
    public MessageProperties mount(MessageProperties properties) {
        return properties.responseTopic() == null
                ? properties
                : withResponseTopic(properties, mount(properties.responseTopic()));
    }

    /** A message with its topic and Response Topic mounted; null if one is too long. */
    public Message mount(Message message) {
        return replace(message, mount(message.topic()), mount(message.properties()));
    }

    /** The local form of a message; null if its topic is not this tenant's. A Response Topic outside the tenant stays. */
    public Message local(Message mounted) {
        MessageProperties properties = mounted.properties();
        String response = properties.responseTopic() == null ? null : local(properties.responseTopic());
        return replace(
                mounted,
                local(mounted.topic()),
                response == null ? properties : withResponseTopic(properties, response));
    }

    private static MessageProperties withResponseTopic(MessageProperties old, String topic) {
        return topic == null
                ? null
                : new MessageProperties(
                        old.payloadIsUtf8(),
                        old.expirySeconds(),
                        old.contentType(),
                        topic,
                        old.correlationData(),
                        old.userProperties());
    }

    private static Message replace(Message old, String topic, MessageProperties properties) {
        return topic == null || properties == null
                ? null
                : new Message(
                        topic,
                        old.payload(),
                        old.qos(),
                        old.retain(),
                        properties,
                        old.origin(),
                        old.createdMillis(),
                        old.number());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Tenant tenant && name.equals(tenant.name);
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }

    @Override
    public String toString() {
        return name;
    }
}
