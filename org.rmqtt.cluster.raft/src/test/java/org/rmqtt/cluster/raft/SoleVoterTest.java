package org.rmqtt.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.test.support.Await;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** Ratis gives a sole voter a read index before it knows what is committed. */
@Tag("long")
class SoleVoterTest {
    /**
     * Lets a read begin before the election, and get its index before the first entry of the term. Ratis has no injection points for
     * that, so its log statements serve.
     */
    private static final class EarlyRead extends TurboFilter {
        final CountDownLatch asked = new CountDownLatch(1);
        final CountDownLatch elected = new CountDownLatch(1);
        final CountDownLatch answered = new CountDownLatch(1);

        @Override
        public FilterReply decide(
                Marker marker, Logger logger, Level level, String format, Object[] arguments, Throwable cause) {
            String statement = String.valueOf(format);
            if (statement.contains("submit vote requests")) {
                HashList.await(asked);
            } else if (statement.contains("receive client request")) {
                asked.countDown();
                HashList.await(elected);
            } else if (statement.contains("change Leader from")) {
                elected.countDown();
                HashList.await(answered);
            } else if (statement.startsWith("readIndex=")) {
                answered.countDown();
            }
            return FilterReply.NEUTRAL;
        }
    }

    @Test
    void itAppliesItsLogBeforeItServes(@TempDir Path directory) {
        try (Cluster cluster = new Cluster(directory, 1)) {
            cluster.startAll().awaitLogs().get(1).commit("a");
            cluster.crash(1);
            LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
            EarlyRead read = new EarlyRead();
            CountDownLatch mayApply = new CountDownLatch(1);
            HashList state = new HashList();
            state.beforeApply = () -> HashList.await(mayApply);
            logging.addTurboFilter(read);
            try {
                Member member = cluster.start(1, state);
                until("the read has its index", () -> read.answered.getCount() == 0);
                // about 20 steps of the node; a slow machine cannot fail this
                Await.await("the log is not offered")
                        .during(Duration.ofSeconds(1))
                        .failFast("the node serves before it has applied its log", () -> member.log != null)
                        .until(() -> member.log == null);
            } finally {
                logging.getTurboFilterList().remove(read);
                List.of(read.asked, read.elected, read.answered, mayApply).forEach(CountDownLatch::countDown);
            }
            cluster.awaitLogs();
            assertThat(state.texts()).containsExactly("a");
        }
    }
}
