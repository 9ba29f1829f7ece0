package org.rmqtt.runtime.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Keeps a hung volume from blocking every thread that logs. Another thread writes each line to the file, and the caller waits for that up to a
 * timeout. While a write is overdue, lines go to the console. Thread-safe: one event at a time.
 */
final class StallGuard extends AppenderBase<ILoggingEvent> {
    private final LoggerContext logback;
    private final Appender<ILoggingEvent> file;
    private final Appender<ILoggingEvent> console;
    private final boolean consoleHasAll;
    private final Duration timeout;
    private final ExecutorService writer = Executors.newSingleThreadExecutor(task -> {
        Thread thread = new Thread(task, "rmqtt-log");
        thread.setDaemon(true);
        return thread;
    });
    private Future<?> write = CompletableFuture.completedFuture(null);

    StallGuard(
            LoggerContext logback,
            Appender<ILoggingEvent> file,
            Appender<ILoggingEvent> console,
            boolean consoleHasAll,
            Duration timeout) {
        this.logback = logback;
        this.file = file;
        this.console = console;
        this.consoleHasAll = consoleHasAll;
        this.timeout = timeout;
        setContext(logback);
    }

    @Override
    public synchronized void start() {
        file.start();
        super.start();
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (write.isDone()) {
            event.prepareForDeferredProcessing();
            if (finishes(() -> file.doAppend(event))) {
                return;
            }
            String name = StallGuard.class.getName();
            console.doAppend(new LoggingEvent(
                    name,
                    logback.getLogger(name),
                    Level.WARN,
                    "The log file is stalled; logging to the console until it responds",
                    null,
                    null));
        }
        if (!consoleHasAll) {
            console.doAppend(event);
        }
    }

    private boolean finishes(Runnable task) {
        write = writer.submit(task);
        boolean isInterrupted = false;
        try {
            while (true) {
                try {
                    write.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
                    return true;
                } catch (InterruptedException e) {
                    isInterrupted = true;
                }
            }
        } catch (ExecutionException | TimeoutException e) {
            return false;
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public synchronized void stop() {
        if (isStarted()) {
            super.stop();
            finishes(file::stop);
            writer.shutdown();
        }
    }
}
