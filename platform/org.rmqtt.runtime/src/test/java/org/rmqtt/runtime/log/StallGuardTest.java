package org.rmqtt.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StallGuardTest {
    private final LoggerContext logback = new LoggerContext();
    private final CompletableFuture<Void> disk = new CompletableFuture<>();
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private final ListAppender<ILoggingEvent> console = new ListAppender<>();
    private final ListAppender<ILoggingEvent> file = new ListAppender<>() {
        @Override
        protected void append(ILoggingEvent event) {
            disk.join();
            super.append(event);
            if (event.getMessage().equals("later")) {
                resumed.complete(null);
            }
        }
    };

    private StallGuard start(Duration timeout) {
        logback.setMDCAdapter(new LogbackMDCAdapter());
        console.start();
        StallGuard guard = new StallGuard(logback, file, console, false, timeout);
        guard.start();
        return guard;
    }

    private void write(StallGuard guard, String text) {
        guard.doAppend(new LoggingEvent("", logback.getLogger("test"), Level.INFO, text, null, null));
    }

    @Test
    void aLineIsInTheFileWhenTheCallReturnsEvenOnAnInterruptedThread() {
        disk.complete(null);
        StallGuard guard = start(Duration.ofHours(1));
        Thread.currentThread().interrupt();
        write(guard, "one");
        assertThat(Thread.interrupted()).isTrue();
        assertThat(file.list)
                .extracting(ILoggingEvent::getThreadName)
                .containsExactly(Thread.currentThread().getName());
        assertThat(console.list).isEmpty();
        guard.stop();
        assertThat(file.isStarted()).isFalse();
    }

    @Test
    void linesGoToTheConsoleWhileTheFileHangs() {
        StallGuard guard = start(Duration.ofMillis(1));
        write(guard, "one");
        write(guard, "two");
        assertThat(console.list)
                .extracting(ILoggingEvent::getMessage)
                .containsExactly("The log file is stalled; logging to the console until it responds", "one", "two");
        disk.complete(null);
        until("the file is written again", () -> {
            write(guard, "later");
            return resumed.isDone();
        });
        guard.stop();
    }
}
