package org.rmqtt.mosquitto;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.rmqtt.mosquitto.Persistence.Client;
import org.rmqtt.mosquitto.Persistence.Delivery;
import org.rmqtt.mosquitto.Persistence.State;
import org.rmqtt.session.storage.disk.JournalFiller;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.InnerIds;
import org.rmqtt.wire.FilterProto;
import org.rmqtt.wire.KeptClientProto;
import org.rmqtt.wire.KeptCopyProto;
import org.rmqtt.wire.KeptDelayedProto;
import org.rmqtt.wire.KeptEntryProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.KeptReceivedProto;
import org.rmqtt.wire.KeptReleasedProto;
import org.rmqtt.wire.KeptSentProto;
import org.rmqtt.wire.KeptSubscriptionProto;
import org.rmqtt.wire.MessageProto;
import org.rmqtt.wire.OriginProto;

/** Writes what Mosquitto has persisted as the journal records of a standalone node. */
final class SessionCopy {
    private static final int RETAIN_FLAG = 4;
    private static final int RETAIN_AS_PUBLISHED = 8;
    private static final long NODE = 1;

    /** On a two-way bridge, a retained message wins over the server's only if it is no older than the bridge's queue. */
    private static final long RETAINED_AGE_MILLIS = 60_000;

    private final Persistence file;
    private final Conversion conversion;
    private final JournalFiller journal;
    private final long now = System.currentTimeMillis();
    private final SecureRandom random = new SecureRandom();

    /** Message numbers must differ from those of the broker's own messages. */
    private final long firstNumber = random.nextLong() << 32;

    /** The record of each queued message, which all its sessions share; 0 if it has expired. */
    private final Map<Long, Long> messageRecords = new HashMap<>();

    private final Set<Long> queuedForBridges = new HashSet<>();
    private long lastRecord;
    private long sessions;
    private long subscriptions;
    private long queued;
    private long retained;
    private long withheld;
    private long unverified;
    private long missing;

    SessionCopy(Persistence file, Conversion conversion, JournalFiller journal) {
        this.file = file;
        this.conversion = conversion;
        this.journal = journal;
    }

    /** Copies the sessions that have not expired, with the limits of the configuration. */
    void copySessions(Section global) throws IOException {
        long maxExpirySeconds = global.get("persistent_client_expiration")
                .map(ListenerConversion::expirySeconds)
                .orElse(BrokerState.NEVER_EXPIRES);
        int maxQueue = ListenerConversion.maxQueuedMessages(global).orElse(Integer.MAX_VALUE);
        for (Map.Entry<String, Client> each : file.clients.entrySet()) {
            Client client = each.getValue();
            String bridge = conversion.bridges.get(each.getKey());
            long expirySeconds = Math.min(
                    maxExpirySeconds,
                    client.expiresAt() == 0 ? client.expirySeconds() : client.expiresAt() - now / 1000);
            if (bridge != null) {
                copyBridgeQueue(bridge, client);
            } else if (expirySeconds > 0 && !InnerIds.isReserved(each.getKey())) {
                long session = addClient(
                        each.getKey(),
                        expirySeconds,
                        Math.max(maxQueue, client.deliveries().size()));
                for (FilterProto filter : client.subscriptions()) {
                    addSubscription(session, filter);
                }
                sessions++;
                subscriptions += client.subscriptions().size();
                new Inbox(session).copy(client.deliveries());
            }
        }
    }

    /** A bridge reads its queue with QoS 1, and uses its own packet identifiers towards the server. */
    private void copyBridgeQueue(String name, Client client) throws IOException {
        String clientId = InnerIds.feed(NODE, Conversion.BRIDGE_PLUGIN + "/" + name);
        long session = addClient(clientId, BrokerState.NEVER_EXPIRES, Integer.MAX_VALUE);
        // for the messages that are published before the bridge has started
        for (FilterProto filter : client.subscriptions()) {
            addSubscription(
                    session,
                    filter.toBuilder().setOptions(1 | RETAIN_AS_PUBLISHED).build());
        }
        Inbox inbox = new Inbox(session);
        int count = 0;
        for (Delivery each : client.deliveries()) {
            if (each.state() == State.INCOMING) {
                publishAtStart(each.messageId());
            } else if (each.state() != State.RELEASED) {
                queuedForBridges.add(each.messageId());
                inbox.addEntry(new Delivery(each.messageId(), count++ % 0xFFFF + 1, 1, each.retain(), State.QUEUED, 0));
            }
        }
    }

    private void addSubscription(long session, FilterProto filter) throws IOException {
        add(KeptProto.newBuilder()
                .setSubscription(
                        KeptSubscriptionProto.newBuilder().setSession(session).setFilter(filter)));
    }

    private long addClient(String clientId, long expirySeconds, int maxQueue) throws IOException {
        return add(KeptProto.newBuilder()
                .setClient(KeptClientProto.newBuilder()
                        .setClientId(clientId)
                        .setSinceMillis(now)
                        .setExpirySeconds(expirySeconds)
                        .setMaxQueue(maxQueue)));
    }

    /** The record set of one session. */
    private final class Inbox {
        private final long session;
        private final long set = random.nextLong() | Long.MIN_VALUE;
        private long records;
        private int entries;

        Inbox(long session) {
            this.session = session;
        }

        void copy(List<Delivery> deliveries) throws IOException {
            KeptSentProto.Builder sent = KeptSentProto.newBuilder();
            for (Delivery each : deliveries) {
                if (each.state() == State.INCOMING) {
                    publishAtStart(each.messageId());
                    addRecord(KeptProto.newBuilder()
                            .setReceived(KeptReceivedProto.newBuilder().setPacketId(each.packetId())));
                } else if (each.state() == State.RELEASED) {
                    addRecord(KeptProto.newBuilder()
                            .setReleased(KeptReleasedProto.newBuilder().setPacketId(each.packetId())));
                } else if (addEntry(each) && each.state() == State.SENT) {
                    sent.setPacketId(each.packetId()).setCount(entries);
                }
            }
            if (sent.getCount() > 0) {
                addRecord(KeptProto.newBuilder().setSent(sent));
            }
        }

        /** Returns false if the message is gone. */
        boolean addEntry(Delivery delivery) throws IOException {
            long message = messageRecord(delivery.messageId());
            if (message == 0) {
                return false;
            }
            KeptEntryProto.Builder entry = KeptEntryProto.newBuilder()
                    .setMessage(message)
                    .setFlags(delivery.qos() | (delivery.retain() ? RETAIN_FLAG : 0))
                    .setPacketId(delivery.packetId())
                    .setOrder(++entries);
            if (delivery.subscriptionId() != 0) {
                entry.addSubscriptionIds(delivery.subscriptionId());
            }
            addRecord(KeptProto.newBuilder().setEntry(entry));
            queued++;
            return true;
        }

        private void addRecord(KeptProto.Builder record) throws IOException {
            if (records == 0) {
                add(KeptProto.newBuilder()
                        .setCopy(KeptCopyProto.newBuilder().setSet(set).setOwnerSession(session)));
            }
            add(KeptProto.newBuilder()
                    .setCopy(KeptCopyProto.newBuilder()
                            .setSet(set)
                            .setNumber(++records)
                            .setRecord(record.build().toByteString())));
        }
    }

    private long messageRecord(long messageId) throws IOException {
        Long record = messageRecords.get(messageId);
        if (record == null) {
            Optional<StoredMessage> message = read(messageId);
            record = message.isEmpty() ? 0 : add(KeptProto.newBuilder().setMessage(encode(message.get(), now)));
            messageRecords.put(messageId, record);
        }
        return record;
    }

    /** Its publisher has the PUBREC, and will not send it again. */
    private void publishAtStart(long messageId) throws IOException {
        Optional<StoredMessage> message = read(messageId);
        if (message.isPresent()) {
            add(KeptProto.newBuilder()
                    .setDelayed(KeptDelayedProto.newBuilder()
                            .setMessage(encode(message.get(), now))
                            .setDueMillis(now)));
        }
    }

    void copyRetained() throws IOException {
        for (long messageId : file.retained) {
            StoredMessage message = read(messageId).orElse(null);
            if (message == null) {
                continue;
            }
            OriginProto origin = message.content().getOrigin();
            boolean isAuthorized = conversion.access.deliversRetained(
                    message.port(),
                    origin.getClientId(),
                    origin.hasUsername() ? origin.getUsername() : null,
                    message.content().getTopic());
            if (isAuthorized || !message.hasExactOrigin()) {
                unverified += isAuthorized ? 0 : 1;
                long created = queuedForBridges.contains(messageId) ? now : now - RETAINED_AGE_MILLIS;
                add(KeptProto.newBuilder().setRetained(encode(message, created)));
                retained++;
            } else {
                withheld++;
            }
        }
    }

    /** Empty if the message has expired or is missing. */
    private Optional<StoredMessage> read(long messageId) throws IOException {
        if (!file.has(messageId)) {
            missing++;
            return Optional.empty();
        }
        return Optional.of(file.message(messageId))
                .filter(message -> message.expiresAt() == 0 || message.expiresAt() > now / 1000);
    }

    private ByteString encode(StoredMessage stored, long createdMillis) {
        MessageProto.Builder message =
                stored.content().toBuilder().setCreatedMillis(createdMillis).setNumber(firstNumber + lastRecord + 1);
        if (stored.expiresAt() != 0) {
            long seconds = Math.min(BrokerState.NEVER_EXPIRES, stored.expiresAt() - createdMillis / 1000);
            message.getPropertiesBuilder().setExpiryPlusOne(seconds + 1);
        }
        return message.build().toByteString();
    }

    private long add(KeptProto.Builder record) throws IOException {
        journal.add(++lastRecord, record.build().toByteArray());
        return lastRecord;
    }

    /** Completes the journal, unless it is empty, and returns what it has. */
    String finish(Output output) throws IOException {
        if (lastRecord > 0) {
            journal.finish(lastRecord);
        }
        if (withheld > 0) {
            output.notes.add(withheld + " retained messages were not copied: Mosquitto withholds them, because their"
                    + " publishers have no write access (check_retain_source)");
        }
        if (unverified > 0) {
            output.notes.add(unverified + " retained messages were copied without check_retain_source: SQLite has"
                    + " stored the client ids or user names of their publishers as numbers, such as 42 for 0042");
        }
        if (missing > 0) {
            output.omissions.add(file.path + " refers to " + missing + " messages that it does not contain");
        }
        file.report(output);
        return sessions + " sessions, " + subscriptions + " subscriptions, " + queued + " queued and " + retained
                + " retained messages";
    }
}
