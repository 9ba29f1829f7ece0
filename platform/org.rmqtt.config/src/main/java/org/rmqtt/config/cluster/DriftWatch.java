package org.rmqtt.config.cluster;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource.Condition;

/**
 * Compares this node's configuration with that of each other node. A question has the sums of all buckets; its answer has the keys of
 * some buckets that differ. Confined to one thread.
 */
final class DriftWatch {
    static final String SUBJECT = "rmqtt-config.compare";
    private static final int MAX_BUCKETS = 8;
    private static final int MAX_NAMED = 5;

    private final Supplier<List<ConfigScope>> scopes;
    private final Supplier<LocalKeys> local;
    private final Executor thread;
    private final Map<String, Fingerprint> fingerprints = new HashMap<>();
    private final Set<Long> asked = new HashSet<>();
    private final Map<Long, SortedSet<String>> previous = new HashMap<>();
    private final Map<Long, Condition> found = new ConcurrentSkipListMap<>();

    DriftWatch(Supplier<List<ConfigScope>> scopes, Supplier<LocalKeys> local, Executor thread) {
        this.scopes = scopes;
        this.local = local;
        this.thread = thread;
    }

    private Map<String, Fingerprint> current() {
        Map<String, Fingerprint> now = new TreeMap<>();
        LocalKeys localKeys = local.get();
        for (ConfigScope scope : scopes.get()) {
            Map<String, String> values = scope.values();
            Fingerprint known = fingerprints.get(scope.name());
            now.put(
                    scope.name(),
                    known != null && known.isOf(values, localKeys)
                            ? known
                            : new Fingerprint(scope.name(), values, localKeys));
        }
        fingerprints.clear();
        fingerprints.putAll(now);
        return now;
    }

    /** Asks each node that has answered the previous question. */
    void compare(PeerNetwork network) {
        previous.keySet().retainAll(network.peers());
        found.keySet().retainAll(network.peers());
        Map<String, Fingerprint> own = current();
        byte[] question = question(own);
        for (long node : network.peers()) {
            if (asked.add(node)) {
                network.ask(node, SUBJECT, question)
                        .whenCompleteAsync(
                                (answer, failure) -> {
                                    asked.remove(node);
                                    // another alarm reports a node that does not answer
                                    report(node, failure == null ? differences(own, answer) : new TreeSet<>());
                                },
                                thread);
            }
        }
    }

    /** A key counts when it differs twice in a row: a change does not reach all nodes at the same moment. */
    private void report(long node, SortedSet<String> keys) {
        keys.removeIf(local.get()::contains);
        keys.removeIf(DriftWatch::isConfiguredToken);
        SortedSet<String> lasting = new TreeSet<>(keys);
        lasting.retainAll(Objects.requireNonNullElse(previous.put(node, keys), Set.of()));
        if (lasting.isEmpty()) {
            found.remove(node);
            return;
        }
        String names = lasting.stream().limit(MAX_NAMED).collect(Collectors.joining(", "));
        found.put(
                node,
                new Condition(
                        AlarmKind.CONFIGURATION,
                        "node " + node,
                        "Configuration differs from node " + node + ": " + names
                                + (lasting.size() > MAX_NAMED ? ", and more" : "")));
    }

    /** The API may have replaced the token of a node's file. Its own scope compares the token that is in effect. */
    private static boolean isConfiguredToken(String key) {
        String[] parts = key.split("/", 3);
        return parts.length == 3
                && parts[0].equals(ClusterConfig.SETTINGS)
                && DefaultPlugins.ADMINISTRATION.contains(parts[1])
                && KeyCatalog.isSecret(parts[2]);
    }

    private static byte[] question(Map<String, Fingerprint> own) {
        return write(out -> {
            for (Map.Entry<String, Fingerprint> scope : own.entrySet()) {
                out.writeUTF(scope.getKey());
                for (int bucket = 0; bucket < Fingerprint.BUCKETS; bucket++) {
                    out.writeLong(scope.getValue().sum(bucket));
                }
            }
        });
    }

    /** A scope that only one of the nodes has is not compared: the scope of plug-ins differs then. */
    byte[] answer(byte[] question) {
        Map<String, Fingerprint> own = current();
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(question));
        return write(out -> {
            while (in.available() > 0) {
                String scope = in.readUTF();
                Fingerprint mine = own.get(scope);
                for (int bucket = 0, told = 0; bucket < Fingerprint.BUCKETS; bucket++) {
                    long theirs = in.readLong();
                    if (mine != null && mine.sum(bucket) != theirs && told++ < MAX_BUCKETS) {
                        out.writeUTF(scope);
                        out.writeInt(bucket);
                        out.writeInt(mine.digests(bucket).size());
                        for (Map.Entry<String, Long> key : mine.digests(bucket).entrySet()) {
                            out.writeUTF(key.getKey());
                            out.writeLong(key.getValue());
                        }
                    }
                }
            }
        });
    }

    private static SortedSet<String> differences(Map<String, Fingerprint> own, byte[] answer) {
        SortedSet<String> keys = new TreeSet<>();
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(answer))) {
            while (in.available() > 0) {
                Map<String, Long> mine = new HashMap<>(own.get(in.readUTF()).digests(in.readInt()));
                for (int left = in.readInt(); left > 0; left--) {
                    String key = in.readUTF();
                    if (!Objects.equals(mine.remove(key), in.readLong())) {
                        keys.add(key);
                    }
                }
                keys.addAll(mine.keySet());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return keys;
    }

    private interface Writing {
        void to(DataOutputStream out) throws IOException;
    }

    private static byte[] write(Writing writing) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            writing.to(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** The node has left its cluster. */
    void clear() {
        previous.clear();
        found.clear();
    }

    /** Any thread. */
    List<Condition> conditions() {
        return List.copyOf(found.values());
    }
}
