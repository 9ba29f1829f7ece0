package org.rmqtt.core.plugin;

import java.util.function.Consumer;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.store.RetainStore;

/** A plug-in's store of retained messages that never throws, and loads only valid messages. */
public record GuardedRetainStore(Guarded<RetainStore> plugin) implements RetainStore {
    @Override
    public void load(Consumer<Message> sink) {
        plugin.run(store -> store.load(message -> {
            if (plugin.run(unused -> HookResults.stored(message))) {
                sink.accept(message);
            }
        }));
    }

    @Override
    public void store(Message message) {
        plugin.run(store -> store.store(message));
    }

    @Override
    public void remove(String topic) {
        plugin.run(store -> store.remove(topic));
    }
}
