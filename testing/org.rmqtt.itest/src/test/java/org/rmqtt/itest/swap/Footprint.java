package org.rmqtt.itest.swap;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.test.support.process.Commands;

/**
 * The class loaders and threads of a broker after a full garbage collection.
 *
 * @param counts class loaders by type, and threads by name without its numbers
 */
record Footprint(Map<String, Integer> counts) {
    private static final Pattern LOADER =
            Pattern.compile("(?m)^0x\\p{XDigit}+ +0x\\p{XDigit}+ +0x\\p{XDigit}+ .* (\\S+)$");
    private static final Pattern THREAD = Pattern.compile("(?m)^\"(.*)\" #\\d+ ");

    /**
     * What grows up to a fixed limit whether or not plug-ins change. These pools create their threads on demand;
     * Ratis has eight timers, which never stop.
     */
    private static final Pattern BOUNDED =
            Pattern.compile("thread (C. CompilerThread|CM Event Dispatcher|qtp|rmqtt-events|rmqtt-timer|timerN).*");

    static final String BUNDLE_LOADERS = "loader org.apache.felix.framework.BundleWiringImpl$BundleClassLoader";

    static Footprint of(BrokerProcess broker) throws IOException, InterruptedException {
        Commands.jcmd(broker.pid(), "GC.run");
        Map<String, Integer> counts = new TreeMap<>();
        LOADER.matcher(Commands.jcmd(broker.pid(), "VM.classloader_stats"))
                .results()
                .forEach(row -> counts.merge("loader " + row.group(1), 1, Integer::sum));
        THREAD.matcher(Commands.jcmd(broker.pid(), "Thread.print"))
                .results()
                .forEach(row -> counts.merge("thread " + row.group(1).replaceAll("\\d+", "N"), 1, Integer::sum));
        return new Footprint(counts);
    }

    /** The same with more class loaders of bundles. */
    Footprint plusLoaders(int more) {
        Map<String, Integer> raised = new TreeMap<>(counts);
        raised.merge(BUNDLE_LOADERS, more, Integer::sum);
        return new Footprint(raised);
    }

    /** How many more there are of each kind than before. */
    Map<String, Integer> growthSince(Footprint before) {
        Map<String, Integer> growth = new TreeMap<>(counts);
        growth.replaceAll((kind, count) -> count - before.counts.getOrDefault(kind, 0));
        growth.values().removeIf(count -> count <= 0);
        return growth;
    }

    /** The growth that nothing limits. */
    Map<String, Integer> leaksSince(Footprint before) {
        Map<String, Integer> leaks = growthSince(before);
        leaks.keySet().removeIf(BOUNDED.asMatchPredicate());
        return leaks;
    }
}
