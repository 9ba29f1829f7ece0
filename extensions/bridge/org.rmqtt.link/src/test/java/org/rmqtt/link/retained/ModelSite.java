package org.rmqtt.link.retained;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.link.RetainedState;
import org.rmqtt.api.link.WriteStamp;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.retain.LinkedWrites;
import org.rmqtt.core.retain.RetainSettings;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.topic.tree.TopicTrees;

/** The core's retained messages with a clock of their own, and without sessions or threads. */
final class ModelSite implements RetainedState {
    static final Origin CLIENT = new Origin(Origin.Kind.CUSTOM, 1, "client", null, "127.0.0.1:1");

    final RetainedMessages store;

    /** What subscribers have got from links, as topic=payload. */
    final List<String> delivered = new ArrayList<>();

    final Map<String, ModelLink.End> ends = new HashMap<>();
    long clockErrorMillis;

    private final LongSupplier trueMillis;
    private long number;

    ModelSite(LongSupplier trueMillis) {
        this.trueMillis = trueMillis;
        Environment env = (Environment) Proxy.newProxyInstance(
                Environment.class.getClassLoader(),
                new Class<?>[] {Environment.class},
                (proxy, method, arguments) -> method.getName().equals("currentTimeMillis")
                        ? (Object) nowMillis()
                        : method.invoke(SystemEnvironment.INSTANCE, arguments));
        store = new RetainedMessages(env, new MemoryBudget(SystemEnvironment.INSTANCE, 1 << 30), new TopicTrees());
        store.configure(new RetainSettings(0, 1 << 20, 0));
        rememberDeletions(new FilterSet(Set.of("#")));
    }

    private Message message(String topic, String payload, MessageProperties properties) {
        return new Message(topic, payload.getBytes(UTF_8), QoS.AT_LEAST_ONCE, true, properties, CLIENT, nowMillis());
    }

    void publish(String topic, String payload) {
        publish(topic, payload, MessageProperties.NONE);
    }

    void publish(String topic, String payload, MessageProperties properties) {
        Message message = store.linkedWrites()
                .afterCopy(message(topic, payload, properties).withNumber(++number));
        store.accept(message);
        ends.values().forEach(end -> end.offer(message));
    }

    void removeThroughApi(String topic) {
        store.accept(message(topic, "", MessageProperties.NONE));
    }

    void arrive(Message stamped) {
        WriteStamp stamp = WriteStamp.of(stamped).orElseThrow();
        Message message = LinkedWrites.unstamped(stamped.withNumber(++number), stamp);
        LinkedWrites.Action action = store.linkedWrites().accept(message, stamp, null);
        if (action == LinkedWrites.Action.ROUTE || action == LinkedWrites.Action.ROUTE_UNRETAINED) {
            delivered.add(message.topic() + "=" + new String(message.payload(), UTF_8));
        }
    }

    Map<String, String> values() {
        Map<String, String> values = new TreeMap<>();
        store.select(
                "#",
                nowMillis(),
                slot -> values.put(slot.topic(), new String(slot.cached().payload(), UTF_8)));
        return values;
    }

    @Override
    public long nowMillis() {
        return trueMillis.getAsLong() + clockErrorMillis;
    }

    @Override
    public long clockCorrectionMillis() {
        return 0;
    }

    @Override
    public boolean isAvailable() {
        return store.isAvailable();
    }

    @Override
    public void rememberDeletions(FilterSet topics) {
        store.linkedWrites().rememberDeletions(topics);
    }

    @Override
    public Optional<Entry> get(String topic) {
        return Optional.ofNullable(store.linkedEntries().get(topic));
    }

    @Override
    public void list(String filter, Consumer<Entry> visitor) {
        store.linkedEntries().list(filter, visitor);
    }

    @Override
    public void listHashed(String filter, Predicate<Entry> wanted, Consumer<Entry> visitor) {
        store.linkedEntries().listHashed(filter, wanted, visitor);
    }

    @Override
    public void listDeletions(String filter, Consumer<Entry> visitor) {
        store.linkedEntries().listDeletions(filter, visitor);
    }

    @Override
    public void read(List<String> topics, Predicate<Message> sink) {
        store.linkedEntries().read(topics, sink);
    }

    @Override
    public void discard(List<Entry> copies) {
        copies.forEach(store.linkedWrites()::discard);
    }

    @Override
    public void adopt(Entry copy) {
        read(List.of(copy.topic()), message -> store.linkedWrites().adopt(copy, message.withNumber(++number)));
    }

    @Override
    public long changeCount() {
        return store.linkedEntries().changeCount();
    }

    @Override
    public boolean hasChanged(long sinceCount, Predicate<Change> concerns) {
        return store.linkedEntries().hasChanged(sinceCount, concerns);
    }

    @Override
    public Queue open(String name, Consumer<String> onNewFilter) {
        ModelLink.End end = ends.get(name);
        end.onNewFilter = onNewFilter;
        return end;
    }
}
