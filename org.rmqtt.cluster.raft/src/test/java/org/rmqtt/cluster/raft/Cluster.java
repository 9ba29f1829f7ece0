package org.rmqtt.cluster.raft;

import static org.rmqtt.test.support.Await.until;

import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.rmqtt.test.support.Ports;

/** Some members with their ports and disks. */
final class Cluster implements AutoCloseable {
    final Path folder;
    final Map<Long, int[]> ports = new TreeMap<>();
    final Map<Long, Member> members = new TreeMap<>();
    final Map<String, Object> extra = new HashMap<>();

    Cluster(Path folder, int size) {
        this.folder = folder;
        for (long id = 1; id <= size; id++) {
            ports.put(id, new int[] {Ports.free(), Ports.free()});
        }
    }

    /** Election timeouts of 3 to 4 s instead of 0.5 to 1 s, for a test that an election would disturb. */
    Cluster withSteadyLeader() {
        extra.put("raft_min__election__tick", 60);
        extra.put("raft_max__election__tick", 80);
        return this;
    }

    Map<String, Object> keys() {
        Map<String, Object> keys = Member.keys(ports);
        keys.putAll(extra);
        return keys;
    }

    Path disk(long id) {
        return folder.resolve("n" + id);
    }

    Member start(long id) {
        return start(id, new HashList());
    }

    Member start(long id, HashList state) {
        Member member = new Member(id, disk(id), keys(), state);
        members.put(id, member);
        return member;
    }

    Cluster startAll() {
        ports.keySet().forEach(this::start);
        return this;
    }

    void stop(long id) {
        members.remove(id).close();
    }

    /** Stops a node without its last snapshot, so that its recent commands are only in the log, as after a crash. */
    void crash(long id) {
        get(id).state.beforeWrite = () -> {
            throw new IllegalStateException("simulated crash");
        };
        stop(id);
    }

    Member get(long id) {
        return members.get(id);
    }

    Collection<Member> all() {
        return members.values();
    }

    Cluster awaitLogs() {
        until("all offer the log", () -> all().stream().allMatch(member -> member.log != null));
        return this;
    }

    /** All running members see so many members, and so many voters that are running. */
    void awaitVoters(int voters, int size) {
        until(
                voters + " running voters among " + size + " members",
                () -> all().stream()
                        .map(member -> member.node.status().members())
                        .toList(),
                views -> views.stream()
                        .allMatch(view -> view.size() == size
                                && view.stream()
                                                .filter(peer -> peer.voting() && members.containsKey(peer.nodeId()))
                                                .count()
                                        == voters));
    }

    Member leader() {
        until("somebody leads", () -> all().stream().anyMatch(Member::isLeader));
        return all().stream().filter(Member::isLeader).findFirst().orElseThrow();
    }

    Member follower() {
        Member leader = leader();
        return all().stream().filter(member -> member != leader).findFirst().orElseThrow();
    }

    /** All members have the same commands in the same order. */
    void awaitEqual(long commands) {
        until(
                "all have " + commands + " commands",
                () -> all().stream().allMatch(member -> member.state.applied() == commands));
        long hash = all().iterator().next().state.hash();
        until("all are equal", () -> all().stream().allMatch(member -> member.state.hash() == hash));
    }

    void stopAll() {
        all().parallelStream().forEach(Member::close);
        members.clear();
    }

    @Override
    public void close() {
        stopAll();
    }
}
