package org.rmqtt.acme;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.acme.AcmeState.Version;
import org.rmqtt.api.cluster.PeerNetwork;

/**
 * Replicates the {@link AcmeState} between nodes, and finds out which of them can order. It bypasses the Raft log, so that no private key
 * reaches the configuration history or a snapshot. Nodes with different requests ignore each other. Thread-safe.
 */
final class PeerExchange {
    static final String SUBJECT = "rmqtt-acme.sync";
    private static final long TIMEOUT_SECONDS = 3;

    private final long nodeId;
    private final StateStore store;
    private volatile String request = "";
    private volatile Role role = Role.UNAVAILABLE;
    private volatile @Nullable PeerNetwork network;

    enum Role {
        /** It cannot answer challenges or persist its state. */
        UNAVAILABLE,
        CANDIDATE,
        ORDERING
    }

    /**
     * The result of one exchange.
     *
     * @param roles of the nodes that have answered, including this one, sorted by id
     * @param size the number of known nodes; 0 without a network
     */
    record Round(Map<Long, Role> roles, int size) {
        /** Each failure passes the turn on, in case only one node cannot reach the CA. */
        boolean elects(long node, int attempts) {
            List<Long> candidates = new ArrayList<>(roles.keySet());
            candidates.removeIf(each -> roles.get(each) != Role.CANDIDATE);
            return !roles.containsValue(Role.ORDERING)
                    && !candidates.isEmpty()
                    && candidates.get(attempts % candidates.size()) == node;
        }

        boolean hasMajority() {
            return size > 0 && roles.size() > size / 2;
        }
    }

    /** A question or an answer. The state is empty unless the other node may need it. */
    private record Message(String request, Role role, Version version, String state) {
        static Message parse(byte[] bytes) {
            String[] lines = new String(bytes, UTF_8).split("\n", 4);
            return new Message(lines[0], Role.valueOf(lines[1]), Version.parse(lines[2]), lines[3]);
        }

        byte[] encode() {
            return String.join("\n", request, role.name(), version.encode(), state)
                    .getBytes(UTF_8);
        }
    }

    PeerExchange(long nodeId, StateStore store) {
        this.nodeId = nodeId;
        this.store = store;
    }

    synchronized void join(PeerNetwork next) {
        PeerNetwork previous = network;
        if (previous != null) {
            leave(previous);
        }
        network = next;
        next.answer(SUBJECT, question -> answer(Message.parse(question.bytes())));
    }

    synchronized void leave(PeerNetwork gone) {
        if (gone.equals(network)) {
            network = null;
            gone.answer(SUBJECT, null);
        }
    }

    /** Sets what the other nodes are told from now on. */
    void announce(AcmeSettings settings, Role next) {
        request = settings.request();
        role = next;
    }

    private byte[] answer(Message question) {
        return message(accept(question) && store.get().version().isAfter(question.version));
    }

    private byte[] message(boolean withState) {
        // the role is read first: a node that is no longer ordering has stored the result
        Role current = role;
        AcmeState state = store.get();
        return new Message(request, current, state.version(), withState ? state.encode() : "").encode();
    }

    private boolean accept(Message message) {
        boolean isSameRequest = message.request.equals(request);
        if (isSameRequest && !message.state.isEmpty()) {
            store.merge(AcmeState.parse(message.state));
        }
        return isSameRequest;
    }

    /** Fetches a later state from the other nodes. Blocks. */
    Round pull() throws InterruptedException {
        return exchange(false);
    }

    /** Gives this node's state to the other nodes. Blocks. */
    void push() throws InterruptedException {
        exchange(true);
    }

    private Round exchange(boolean withState) throws InterruptedException {
        Map<Long, Role> roles = new TreeMap<>(Map.of(nodeId, role));
        PeerNetwork current = network;
        if (current == null) {
            return new Round(roles, 0);
        }
        byte[] question = message(withState);
        Map<Long, CompletableFuture<Optional<Role>>> answers = new TreeMap<>();
        for (long peer : current.peers()) {
            answers.put(
                    peer,
                    current.ask(peer, SUBJECT, question)
                            .thenApply(Message::parse)
                            .thenApply(answer -> Optional.of(answer.role).filter(any -> accept(answer)))
                            .toCompletableFuture()
                            .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        }
        for (Map.Entry<Long, CompletableFuture<Optional<Role>>> answer : answers.entrySet()) {
            try {
                answer.getValue().get().ifPresent(each -> roles.put(answer.getKey(), each));
            } catch (ExecutionException e) {
                // the node is offline, or does not run the plug-in
            }
        }
        return new Round(roles, answers.size() + 1);
    }
}
