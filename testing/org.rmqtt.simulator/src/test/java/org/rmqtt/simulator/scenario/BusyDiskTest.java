package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.state.InboxPlace;

/** Three equal disks with a low throughput, of which some are saturated. They make progress, so none has failed. */
class BusyDiskTest extends ClusterScenario {
    private static final int PHOTO_BYTES = 100_000;

    private SimClient archive;

    private void start() {
        create(1, SimCluster.Settings.of(3)).start();
        archive = persistent("archive", 1);
        subscribe(archive, "photos", QoS.AT_LEAST_ONCE);
        archive.disconnect();
        settle();
    }

    private InboxPlace place() {
        return cluster.log().state().client("archive").inbox();
    }

    private void limitDisks(int bytesPerSecond) {
        cluster.nodes().forEach(node -> node.disk().volume().setBytesPerSecond(bytesPerSecond));
    }

    private static void upload(SimClient camera, int photos) {
        for (int i = 0; i < photos; i++) {
            camera.publish(new SimClient.Published("photos", "p" + i + ".", QoS.AT_LEAST_ONCE, false, PHOTO_BYTES));
        }
    }

    /** Moves a backlog to the node that has no replica of it, and returns that node. */
    private long moveBacklog(int photos, int bytesPerSecond) {
        start();
        SimClient camera = clean("camera", 1);
        for (int i = 0; i < photos; i += 5) {
            upload(camera, 5);
            until("the photos are acknowledged", camera::isQuiet);
        }
        long third = place().copies().contains(2L) ? 3 : 2;
        limitDisks(bytesPerSecond);
        connect(archive, third);
        archive.close();
        assertThat(hasPhotos(third, photos)).isFalse();
        return third;
    }

    private boolean hasPhotos(long node, int photos) {
        return cluster.node(node).disk().size() >= (long) photos * PHOTO_BYTES;
    }

    private boolean hasAlarm() {
        return cluster.nodes().stream()
                .anyMatch(node -> !node.broker().cluster().disks().conditions().isEmpty());
    }

    private void assertNoAlarmUntil(BooleanSupplier isDone) {
        cluster.scheduler().runUntil(() -> hasAlarm() || isDone.getAsBoolean(), 600_000);
        assertThat(hasAlarm()).isFalse();
        assertThat(isDone.getAsBoolean()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {150_000, 500_000, 2_000_000})
    void aMovingBacklogIsNoFailure(int bytesPerSecond) {
        int photos = 30 * bytesPerSecond / PHOTO_BYTES;
        long third = moveBacklog(photos, bytesPerSecond);
        assertNoAlarmUntil(() -> hasPhotos(third, photos) && !place().isBackfilling());
    }

    @Test
    void aPublisherDoesNotWaitBehindAMovingBacklog() {
        SimClient sensor = clean("sensor", moveBacklog(400, 2_000_000));
        cluster.scheduler().runFor(3000);
        long start = cluster.scheduler().millis();
        publish(sensor, "photos", "live");
        assertThat(cluster.scheduler().millis() - start).isLessThan(3000);
    }

    @ParameterizedTest
    @ValueSource(ints = {150_000, 500_000})
    void aBurstOfLargeMessagesIsNoFailure(int bytesPerSecond) {
        start();
        SimClient camera = clean("camera", 1);
        limitDisks(bytesPerSecond);
        upload(camera, 30 * bytesPerSecond / PHOTO_BYTES);
        assertNoAlarmUntil(camera::isQuiet);
    }
}
