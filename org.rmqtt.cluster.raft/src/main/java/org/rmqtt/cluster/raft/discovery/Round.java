package org.rmqtt.cluster.raft.discovery;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import org.rmqtt.api.cluster.PeerNetworkFactory;
import org.rmqtt.cluster.raft.server.Causes;

/** One exchange of announcements with a set of addresses. Its results are read after {@link #isDone}. */
final class Round {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final Set<String> addresses;
    private final Map<String, Announcement> responses = new ConcurrentSkipListMap<>();
    private final Map<String, String> failures = new ConcurrentSkipListMap<>();
    private final CompletableFuture<Void> done;

    Round(
            PeerNetworkFactory.Handle network,
            Announcement own,
            Set<String> addresses,
            Consumer<Announcement> onResponse) {
        this.addresses = addresses;
        done = CompletableFuture.allOf(network.discover(addresses, own.toBytes(), TIMEOUT).entrySet().stream()
                .map(request -> request.getValue()
                        .thenApply(Announcement::of)
                        .whenComplete((node, failure) -> {
                            if (failure != null) {
                                failures.put(
                                        request.getKey(),
                                        Causes.text(failure).replaceFirst("^DEADLINE_EXCEEDED.*", "timeout"));
                            } else if (!node.identity()
                                    .peerId()
                                    .equals(own.identity().peerId())) {
                                responses.put(node.identity().peerId(), node);
                                onResponse.accept(node);
                            }
                        })
                        .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    }

    boolean isDone() {
        return done.isDone();
    }

    boolean covers(Set<String> known) {
        return addresses.containsAll(known);
    }

    /** One for each other node. */
    Collection<Announcement> responses() {
        return responses.values();
    }

    /** The cause by address. */
    Map<String, String> failures() {
        return failures;
    }
}
