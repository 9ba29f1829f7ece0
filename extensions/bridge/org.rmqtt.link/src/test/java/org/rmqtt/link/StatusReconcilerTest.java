package org.rmqtt.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.api.link.LinkStatus.CONNECTED;
import static org.rmqtt.api.link.LinkStatus.DOWN;
import static org.rmqtt.api.link.LinkStatus.PAUSED;
import static org.rmqtt.api.link.LinkStatus.REMOVED;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.link.LinkStatus;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.link.StatusReconciler.Observed;

/** Nodes that share the retained status of one link. All decide in the same step, on the same retained message. */
class StatusReconcilerTest {
    private static final String NAME = "plant";
    private static final Observed STANDBY = Observed.ABSENT;
    private static final Observed UP = new Observed(CONNECTED, true);
    private static final Observed LOST = new Observed(DOWN, true);

    private final Map<Long, StatusReconciler> reconcilers = new TreeMap<>();
    private final Map<Long, Map<String, Observed>> views = new TreeMap<>();
    private List<Message> retained = List.of();
    private boolean retains = true;
    private long now;

    private void observe(long node, Observed observed) {
        reconcilers.computeIfAbsent(node, StatusReconciler::new);
        views.put(node, Map.of(NAME, observed));
    }

    private void kill(long node) {
        reconcilers.remove(node);
        views.remove(node);
    }

    /** What a subscriber gets in these steps of 200 ms. */
    private List<LinkStatus> run(int steps) {
        List<LinkStatus> published = new ArrayList<>();
        for (int i = 0; i < steps; i++) {
            now += TimeUnit.MILLISECONDS.toNanos(200);
            List<Message> before = retained;
            reconcilers.forEach((node, reconciler) -> reconciler
                    .reconcile(views.get(node), before, views.keySet(), now)
                    .forEach((name, status) -> {
                        published.add(status);
                        retained = status == REMOVED || !retains ? List.of() : List.of(status.message(name, node));
                    }));
        }
        return published;
    }

    private void connectClusterAtNode2() {
        List.of(1L, 2L, 3L).forEach(node -> observe(node, STANDBY));
        assertThat(run(100)).containsExactly(DOWN);
        observe(2, UP);
        assertThat(run(1)).containsExactly(CONNECTED);
        assertThat(run(100)).isEmpty();
    }

    @Test
    void aSingleNodePublishesEachChangeOnceAndAtOnce() {
        for (Observed next : List.of(LOST, UP, new Observed(PAUSED, false), UP, STANDBY)) {
            observe(1, next);
            assertThat(run(1)).containsExactly(next.status());
            assertThat(run(100)).isEmpty();
        }
        observe(1, LOST);
        assertThat(run(100)).isEmpty();
        views.put(1L, Map.of());
        assertThat(run(100)).containsExactly(REMOVED);
    }

    @Test
    void oneSurvivorReportsTheLinkOfAKilledNode() {
        connectClusterAtNode2();
        kill(2);
        assertThat(run(100)).containsExactly(DOWN);
        observe(3, UP);
        observe(2, STANDBY);
        assertThat(run(100)).containsExactly(CONNECTED);
    }

    @Test
    void aLinkThatMovesStaysConnectedAndEndsWithItsNewNode() {
        connectClusterAtNode2();
        observe(3, UP);
        assertThat(run(3)).containsExactly(CONNECTED);
        observe(2, STANDBY);
        assertThat(run(100)).isEmpty();
        assertThat(reconcilers.get(2L).reportedConnected(retained)).isEmpty();
        assertThat(reconcilers.get(3L).reportedConnected(retained)).containsExactly(NAME);
    }

    @Test
    void aClusterReportsAPauseAndARemovalOnce() {
        connectClusterAtNode2();
        views.replaceAll((node, view) -> Map.of(NAME, new Observed(PAUSED, false)));
        assertThat(run(100)).containsExactly(PAUSED);
        views.replaceAll((node, view) -> Map.of());
        assertThat(run(100)).containsExactly(REMOVED);
    }

    @Test
    void aNodeThatLacksTheLinkLeavesItsStatusAlone() {
        connectClusterAtNode2();
        views.put(1L, Map.of());
        assertThat(run(100)).isEmpty();
    }

    @Test
    void aStatusThatWasDeletedOrOverwrittenIsRestored() {
        connectClusterAtNode2();
        retained = List.of();
        assertThat(run(100)).containsExactly(CONNECTED);
        retained = List.of(DOWN.message(NAME, 3));
        assertThat(run(100)).containsExactly(CONNECTED);
    }

    @Test
    void aBrokerThatRetainsNothingDoesNotRepeatTheStatus() {
        retains = false;
        observe(1, UP);
        assertThat(run(100)).containsExactly(CONNECTED);
        assertThat(reconcilers.get(1L).reportedConnected(retained)).containsExactly(NAME);
    }
}
