package org.rmqtt.core.retain;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.rmqtt.api.broker.SpaceOwner;
import org.rmqtt.api.broker.SpaceOwner.Data;
import org.rmqtt.api.broker.SpaceView.Share;
import org.rmqtt.core.limits.capacity.StoreUsage;
import org.rmqtt.core.limits.space.OwnerTally;
import org.rmqtt.core.limits.space.Owners;

/** Attributes retained messages to their publishers. Each method walks the whole index, so none may run on a loop. */
public final class RetainedOwners {
    private final RetainedMessages retained;
    private final RetainedTree index;
    private final boolean isPersistent;

    /** An owner by its hash, with one message from which its name can be read. */
    private record Key(int hash, RetainedSlot sample) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Key key && key.hash == hash;
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    RetainedOwners(RetainedMessages retained, RetainedTree index, boolean isPersistent) {
        this.retained = retained;
        this.index = index;
        this.isPersistent = isPersistent;
    }

    /** The largest owners of the memory that cannot be evicted. */
    public CompletableFuture<List<Share>> inMemory(StoreUsage usage) {
        return largest(
                usage, slot -> (long) RetainedTree.indexBytes(slot.topic()) + (isPersistent ? 0 : slot.weight()));
    }

    /** The largest owners of the journal. */
    public CompletableFuture<List<Share>> inJournal(StoreUsage usage) {
        return isPersistent ? largest(usage, RetainedSlot::weight) : CompletableFuture.completedFuture(List.of());
    }

    private CompletableFuture<List<Share>> largest(StoreUsage usage, ToLongFunction<RetainedSlot> size) {
        OwnerTally<Key> tally = new OwnerTally<>();
        index.forEach(slot -> tally.add(
                new Key(slot.clientHash, slot),
                slot.accountHash == 0 ? null : new Key(slot.accountHash, slot),
                size.applyAsLong(slot),
                1));
        List<OwnerTally.Total<Key>> totals = tally.largest(usage);
        Map<Integer, SpaceOwner> names = new HashMap<>();
        return RetainedScan.of(
                        retained,
                        totals.stream()
                                .map(total -> total.owner().sample())
                                .distinct()
                                .toList(),
                        message -> {
                            Owners owners = Owners.of(Data.RETAINED, message.origin());
                            Stream.of(owners.client(), owners.account())
                                    .forEach(owner -> names.put(Owners.hash(owner), owner));
                            return true;
                        })
                // while the storage is absent, some owners have no name
                .handle((count, failure) -> totals.stream()
                        .flatMap(total -> Stream.ofNullable(
                                        names.get(total.owner().hash()))
                                .map(owner -> new Share(owner, total.bytes(), total.count(), total.isLarge())))
                        .toList());
    }

    /** The slots of an owner, and possibly of another one with the same hash. */
    public List<RetainedSlot> candidates(SpaceOwner owner) {
        int hash = Owners.hash(owner);
        return index.list(slot -> slot.clientHash == hash || slot.accountHash == hash);
    }
}
