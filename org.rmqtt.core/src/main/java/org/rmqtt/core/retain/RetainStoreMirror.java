package org.rmqtt.core.retain;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.store.RetainStore;
import org.rmqtt.core.limits.memory.Weight;

/** Mirrors the retained messages to the store of a plug-in, if there is one. Thread-safe; never call it under the lock. */
public final class RetainStoreMirror {
    private final Object lock;
    private final RetainedTree trie;
    private final RetainedPayloads payloads;
    private final RetainedTable table;
    private final RetainedReader reader;
    private final RetainedIncidents incidents;
    private volatile @Nullable RetainStore store;
    private volatile Consumer<Throwable> onStoreFailure = failure -> {};

    RetainStoreMirror(
            Object lock,
            RetainedTree trie,
            RetainedPayloads payloads,
            RetainedTable table,
            RetainedReader reader,
            RetainedIncidents incidents) {
        this.lock = lock;
        this.trie = trie;
        this.payloads = payloads;
        this.table = table;
        this.reader = reader;
        this.incidents = incidents;
    }

    /**
     * Uses a store from now on: loads its messages, and gives it those that it lacks. It may block.
     *
     * @param newStore the store, or null for none
     * @param onFailure gets what the store throws
     */
    public void use(@Nullable RetainStore newStore, Consumer<Throwable> onFailure) {
        onStoreFailure = onFailure;
        store = newStore;
        Set<RetainedSlot> loaded = new HashSet<>();
        call(newStore, source -> source.load(message -> putIfAbsent(message, loaded)));
        call(
                newStore,
                target -> reader.forEachBlocking(trie.list(slot -> !loaded.contains(slot)), message -> {
                    call(target, same -> same.store(message));
                    return true;
                }));
    }

    private void putIfAbsent(Message message, Set<RetainedSlot> loaded) {
        synchronized (lock) {
            if (trie.slot(message.topic()) != null) {
                return;
            }
            if (payloads.hasMemoryFor(message.topic(), Weight.of(message), null)) {
                RetainedSlot slot = new RetainedSlot(message);
                table.recover(slot);
                loaded.add(slot);
                payloads.trim();
                return;
            }
        }
        incidents.refused(RetainRefusal.MEMORY, message);
    }

    void store(Message message) {
        call(store, current -> current.store(message));
    }

    void remove(String topic) {
        call(store, current -> current.remove(topic));
    }

    private void call(@Nullable RetainStore current, Consumer<RetainStore> action) {
        if (current != null) {
            try {
                action.accept(current);
            } catch (RuntimeException | LinkageError e) {
                onStoreFailure.accept(e);
            }
        }
    }
}
