package org.rmqtt.bench.compare;

import java.io.IOException;
import java.nio.file.Path;
import org.rmqtt.bench.load.SecuredLoad;

/** The training run of {@code run/aot-cache}: a secured fleet returns to a restarted node, reports, and reconnects after an outage. */
public final class FleetTraining {
    private static final int REPORT_SECONDS = 3;

    private FleetTraining() {}

    /**
     * Runs the training.
     *
     * @param args an unpacked archive, and the JVM options that record the restarted process
     */
    public static void main(String[] args) throws IOException {
        try (SecuredSite site = new SecuredSite(Path.of(args[0]).toAbsolutePath(), 1, SecuredFleet.DEVICES);
                SecuredLoad load = site.newLoad()) {
            site.use("rmqtt", "");
            site.start();
            load.connect(site.addresses());
            site.stop();

            site.setJavaOptions(args[1]);
            site.start();
            load.connect(site.addresses());
            load.report(site.addresses().get(0), REPORT_SECONDS);
            load.loseNetwork();
            load.connect(site.addresses());
            site.stop();
        }
    }
}
