package org.rmqtt.message.storage;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import org.rmqtt.api.backlog.MessageStore;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.wire.ReceiptProto;

/**
 * Who has had what. Whoever subscribes to a filter gets all that it matches, so what is remembered are subscriptions and not
 * messages. One that has ended is forgotten when the messages of its time are gone. The members of a shared group count as one.
 * Confined to one thread.
 */
final class Receipts {
    private static final long NEVER = -1;

    /** Instead of a number: the client still subscribes. */
    static final long GOES_ON = Long.MAX_VALUE;

    private final Map<String, Client> clients = new HashMap<>();

    /** By filter, as clients write it. */
    private final Map<String, Receipt> groups = new HashMap<>();

    private final Archive archive;

    /** How many have ended, of clients and of groups. */
    private int ended;

    private static final class Client {
        /** The session that subscribes at present; null if none does. */
        Object session;

        /** By filter, as the client writes it. */
        final Map<String, Receipt> receipts = new HashMap<>();

        /** The numbers of messages that did not reach it although it subscribed. */
        final Set<Long> missed = new HashSet<>();
    }

    /** Everything that a filter matches has been had up to a number. */
    private static final class Receipt {
        final TopicFilter filter;
        long until = NEVER;

        /** The number of its record in the archive; 0 if there is none. */
        long record;

        /** Of a group. */
        int members;

        Receipt(TopicFilter filter) {
            this.filter = filter;
        }

        boolean has(Stored message) {
            return message.number <= until && Topics.matches(filter.filter(), message.topic);
        }
    }

    Receipts(Archive archive) {
        this.archive = archive;
    }

    // ---- of an earlier process

    /** A client has subscribed to a filter, and had everything up to a number. */
    void restore(String clientId, String text, long record, long until) {
        TopicFilter filter = TopicFilter.parse(text).orElse(null);
        if (filter == null) {
            archive.drop(record);
            return;
        }
        Receipt receipt = filter.isShared()
                ? groups.computeIfAbsent(text, same -> new Receipt(filter))
                : clients.computeIfAbsent(clientId, id -> new Client())
                        .receipts
                        .computeIfAbsent(text, same -> new Receipt(filter));
        archive.drop(receipt.record);
        receipt.record = record;
        receipt.until = until;
    }

    /** All have been given; what went on has ended with that process, which had messages up to a number. */
    void restored(long last) {
        clients.forEach((clientId, client) -> client.receipts.values().forEach(each -> restored(each, clientId, last)));
        groups.values().forEach(each -> restored(each, "", last));
    }

    private void restored(Receipt receipt, String clientId, long last) {
        if (receipt.until == GOES_ON) {
            end(receipt, clientId, last);
        } else {
            ended++;
        }
    }

    // ---- of this one

    int ended() {
        return ended;
    }

    /** Whether an earlier session of a client has not ended yet, as far as is known here. */
    boolean hasEarlier(String clientId, Object session) {
        Client client = clients.get(clientId);
        return client != null && client.session != null && client.session != session;
    }

    /** Whether a client, or a group if the filter is a shared one, has had a message. */
    boolean has(String clientId, TopicFilter filter, Stored message) {
        if (filter.isShared()) {
            Receipt group = groups.get(filter.text());
            return message.groups.contains(filter.text()) || group != null && group.has(message);
        }
        Client client = clients.get(clientId);
        if (client == null || client.missed.contains(message.messageNumber)) {
            return false;
        }
        for (Receipt each : client.receipts.values()) {
            if (!each.filter.isShared() && each.has(message)) {
                return true;
            }
        }
        return false;
    }

    /** A client gets everything that a filter matches from now on, and is given what was there and it has not had. */
    void begin(String clientId, Object session, TopicFilter filter, List<Stored> given) {
        Client client = clients.computeIfAbsent(clientId, id -> new Client());
        client.session = session;
        given.forEach(message -> client.missed.remove(message.messageNumber));
        Receipt receipt = client.receipts.computeIfAbsent(filter.text(), text -> new Receipt(filter));
        if (receipt.until != GOES_ON && filter.isShared()) {
            Receipt group = groups.computeIfAbsent(filter.text(), text -> new Receipt(filter));
            group.members++;
            resume(group, "");
        }
        resume(receipt, clientId);
    }

    /**
     * A member on another node takes the messages of its group up to a number, so that no other member gets them.
     *
     * @return the number up to which the group has had them before
     */
    long takeForGroup(TopicFilter filter, long last) {
        Receipt group = groups.computeIfAbsent(filter.text(), text -> new Receipt(filter));
        long before = group.until;
        if (before < last) {
            ended += before == NEVER ? 1 : 0;
            group.until = last;
            keep(group, "");
        }
        return before;
    }

    private void resume(Receipt receipt, String clientId) {
        if (receipt.until != GOES_ON) {
            ended -= receipt.until > NEVER ? 1 : 0;
            receipt.until = GOES_ON;
            keep(receipt, clientId);
        }
    }

    private void end(Receipt receipt, String clientId, long last) {
        if (receipt.until == GOES_ON) {
            receipt.until = last;
            ended++;
            keep(receipt, clientId);
        }
    }

    private void keep(Receipt receipt, String clientId) {
        // of a shared subscription the group has one
        if (!receipt.filter.isShared() || clientId.isEmpty()) {
            archive.drop(receipt.record);
            receipt.record = archive.keep(clientId, receipt.filter.text(), receipt.until != GOES_ON);
        }
    }

    /** A client gets no more by a filter; it has had everything up to a number. */
    void end(String clientId, Object session, TopicFilter filter, long last) {
        // it may have subscribed before anybody was told
        begin(clientId, session, filter, List.of());
        Client client = clients.get(clientId);
        if (filter.isShared()) {
            client.receipts.remove(filter.text());
            Receipt group = groups.get(filter.text());
            if (--group.members == 0) {
                end(group, "", last);
            }
        } else {
            end(client.receipts.get(filter.text()), clientId, last);
        }
    }

    /** A session has ended, and some messages did not reach the client. */
    void endAll(String clientId, Object session, long last, Set<Long> missed) {
        Client client = clients.get(clientId);
        if (client == null || client.session != session) {
            return;
        }
        client.receipts.values().stream()
                .filter(each -> each.until == GOES_ON)
                .map(each -> each.filter)
                .toList()
                .forEach(filter -> end(clientId, session, filter, last));
        client.missed.addAll(missed);
        if (client.missed.size() >= MessageStore.MAX_MISSED) {
            // it may have missed any message, so it gets duplicates rather than a gap
            client.receipts.values().removeIf(each -> isOver(each, GOES_ON));
            client.missed.clear();
        }
        client.session = null;
    }

    /** Forgets what is of no use: all that has ended before a message came. */
    void forgetBefore(long number) {
        clients.values().removeIf(client -> {
            client.receipts.values().removeIf(each -> isOver(each, number));
            return client.receipts.isEmpty();
        });
        groups.values().removeIf(each -> isOver(each, number));
    }

    private boolean isOver(Receipt receipt, long number) {
        boolean isOver = receipt.until < number;
        if (isOver) {
            archive.drop(receipt.record);
            ended--;
        }
        return isOver;
    }

    /** The shared groups that have had a message. */
    Set<String> groupsOf(Stored message) {
        Set<String> all = new HashSet<>(message.groups);
        groups.forEach((text, group) -> {
            if (group.has(message)) {
                all.add(text);
            }
        });
        return all;
    }

    /** The receipts of clients as another node stores them. A client that has missed messages gets none, and so may get duplicates. */
    List<ReceiptProto> export(LongUnaryOperator createdMillisAt) {
        return clients.entrySet().stream()
                .filter(client -> client.getValue().missed.isEmpty())
                .flatMap(client -> client.getValue().receipts.values().stream()
                        .filter(each -> !each.filter.isShared())
                        .map(each -> ReceiptProto.newBuilder()
                                .setClientId(client.getKey())
                                .setFilter(each.filter.filter())
                                .setWatermarkMillis(createdMillisAt.applyAsLong(each.until))
                                .build()))
                .toList();
    }
}
