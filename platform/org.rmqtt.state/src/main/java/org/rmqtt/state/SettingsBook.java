package org.rmqtt.state;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.rmqtt.api.config.SettingsLog.Change;
import org.rmqtt.api.config.SettingsLog.Entry;
import org.rmqtt.api.config.SettingsLog.Revision;
import org.rmqtt.wire.RevisionProto;
import org.rmqtt.wire.SettingProto;
import org.rmqtt.wire.SnapshotEntryProto;

/** The cluster configuration: the latest value of each key, and the latest revisions. Keys and values mean nothing here. */
public final class SettingsBook {
    static final int MAX_KEYS = 100_000;
    static final int MAX_CHARS = 16 << 20;
    static final int MAX_REVISIONS = 100;
    private static final int MAX_HISTORY_CHARS = 4 << 20;

    private final NavigableMap<String, Entry> entries = new TreeMap<>();
    private final Deque<Applied> history = new ArrayDeque<>();
    private long chars;
    private long historyChars;
    private volatile long version;

    private record Applied(long version, Command.Configure command) {}

    CommandReply configure(Command.Configure command) {
        for (Applied earlier : history) {
            if (earlier.command.id() == command.id()) {
                return new CommandReply.Configured(earlier.version);
            }
        }
        if (!hasRoomFor(command)) {
            forgetOldRemovals();
            if (!hasRoomFor(command)) {
                return new CommandReply.Refused(CommandReply.Reason.FULL);
            }
        }
        long next = version + 1;
        command.changes().forEach(change -> put(change.key(), new Entry(change.after(), next, command.timeMillis())));
        remember(new Applied(next, command));
        return new CommandReply.Configured(next);
    }

    /** A removal always has room, so that a full configuration cannot keep a user from being removed. */
    private boolean hasRoomFor(Command.Configure command) {
        long keys = entries.size();
        long total = chars;
        for (Change change : command.changes()) {
            Entry old = entries.get(change.key());
            keys += old == null ? 1 : 0;
            total += size(change.key(), change.after()) - (old == null ? 0 : size(change.key(), old.value()));
        }
        int factor = command.changes().stream().allMatch(change -> change.after() == null) ? 2 : 1;
        return keys <= (long) factor * MAX_KEYS && total <= (long) factor * MAX_CHARS;
    }

    /** A node that has missed these removals differs from the others, which raises an alarm. */
    private void forgetOldRemovals() {
        entries.values().removeIf(entry -> entry.value() == null && entry.version() <= version - MAX_REVISIONS);
        chars = entries.entrySet().stream()
                .mapToLong(each -> size(each.getKey(), each.getValue().value()))
                .sum();
    }

    private void put(String key, Entry entry) {
        Entry old = entries.put(key, entry);
        chars += size(key, entry.value()) - (old == null ? 0 : size(key, old.value()));
    }

    private void remember(Applied applied) {
        history.add(applied);
        historyChars += size(applied);
        while (history.size() > MAX_REVISIONS || history.size() > 1 && historyChars > MAX_HISTORY_CHARS) {
            historyChars -= size(history.remove());
        }
        version = applied.version;
    }

    private static long size(String key, String value) {
        return key.length() + (value == null ? 0 : value.length());
    }

    private static long size(Applied applied) {
        return applied.command.changes().stream().mapToLong(Change::size).sum();
    }

    /** The latest version, or 0; any thread. */
    public long version() {
        return version;
    }

    /** A copy of all entries. */
    public Map<String, Entry> entries() {
        return new TreeMap<>(entries);
    }

    /** A copy of the entries whose keys begin with a prefix, whose last character is not U+FFFF. */
    public Map<String, Entry> entries(String prefix) {
        int last = prefix.length() - 1;
        return new TreeMap<>(entries.subMap(prefix, prefix.substring(0, last) + (char) (prefix.charAt(last) + 1)));
    }

    /** The latest revisions, the oldest first. */
    public List<Revision> history() {
        return history.stream()
                .map(each -> new Revision(
                        each.version, each.command.timeMillis(), each.command.author(), each.command.changes()))
                .toList();
    }

    /** The snapshot entries of the present content; they are encoded when the stream is read, on any thread. */
    Stream<SnapshotEntryProto> capture() {
        return Stream.concat(
                entries().entrySet().stream().map(SettingsBook::encode),
                List.copyOf(history).stream().map(SettingsBook::encode));
    }

    private static SnapshotEntryProto encode(Map.Entry<String, Entry> each) {
        Entry entry = each.getValue();
        SettingProto.Builder proto = SettingProto.newBuilder()
                .setKey(each.getKey())
                .setVersion(entry.version())
                .setTimeMillis(entry.timeMillis());
        if (entry.value() != null) {
            proto.setValue(entry.value());
        }
        return SnapshotEntryProto.newBuilder().setSetting(proto).build();
    }

    private static SnapshotEntryProto encode(Applied applied) {
        return SnapshotEntryProto.newBuilder()
                .setRevision(RevisionProto.newBuilder()
                        .setVersion(applied.version)
                        .setTimeMillis(applied.command.timeMillis())
                        .setCommand(CommandCodec.encode(applied.command)))
                .build();
    }

    void restore(SettingProto proto) {
        put(
                proto.getKey(),
                new Entry(proto.hasValue() ? proto.getValue() : null, proto.getVersion(), proto.getTimeMillis()));
    }

    void restore(RevisionProto proto) {
        remember(new Applied(proto.getVersion(), CommandCodec.configure(proto.getCommand(), proto.getTimeMillis())));
    }
}
