package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/** Applies steps to one deployment under traffic, and compares it with the {@link Model} after each. */
final class Rehearsal implements AutoCloseable {
    private final Stage stage;

    /** {@code connectLimit} is the longest wait for a CONNACK on a node that a step does not concern. */
    Rehearsal(Site site, Random random, Duration connectLimit) {
        Fleet fleet = new Fleet(site);
        stage = new Stage(site, fleet, new Model(site, fleet), new Bystander(site, connectLimit), random);
    }

    /** Starts the build of a source tree, and the traffic. */
    void start(Path tree) throws Exception {
        stage.site().production.addQueues();
        stage.site().open(tree);
        stage.model().awaitBridges(stage.site().nodes.get(0));
        QueueSteps.startConsumers(stage);
        stage.fleet().start();
        stage.model().check(stage.anyNode());
    }

    /** Returns the longest wait for a CONNACK on the other nodes, in milliseconds. One client moves during each step. */
    long perform(Step step) throws Exception {
        Device mover = stage.pick(stage.fleet().devices());
        Supplier<List<String>> connections = () -> stage.fleet().devices().stream()
                .filter(device -> device.isEnabled() && !device.equals(mover))
                .map(device -> device + " " + device.connections())
                .toList();
        List<String> before = connections.get();
        mover.move();
        step.action().run(stage);
        stage.model().check(stage.anyNode());
        if (!step.disconnects()) {
            assertThat(connections.get())
                    .as("connections of each client after " + step)
                    .isEqualTo(before);
        }
        return stage.bystander().takeLongestMillis();
    }

    @Override
    public void close() throws IOException {
        stage.fleet().close();
        stage.site().close();
    }
}
