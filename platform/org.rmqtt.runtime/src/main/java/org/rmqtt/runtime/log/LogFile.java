package org.rmqtt.runtime.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.recovery.RecoveryListener;
import ch.qos.logback.core.recovery.ResilientOutputStreamBase;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.FileSize;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * The log in a file, and on the console while the file cannot be written: no line is lost, and an operator reads why. The
 * file is tried again now and then. Thread-safe: one event at a time.
 */
final class LogFile extends AppenderBase<ILoggingEvent> {
    private static final String FILE_SIZE = "64MB";
    private static final int FILES = 8;
    private static final long TRY_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final LoggerContext logback;
    private final String path;
    private final Encoder<ILoggingEvent> encoder;
    private final Appender<ILoggingEvent> console;
    private final boolean consoleHasAll;

    private Rolling file;
    /** Why the file cannot be written; null while it can. */
    private String trouble;

    private boolean toldOfTrouble;
    private long triedAt;

    /**
     * A file that is not open yet.
     *
     * @param console where the lines go while it cannot be written; started
     * @param consoleHasAll whether all lines go to the console anyway
     */
    LogFile(
            LoggerContext logback,
            String path,
            Encoder<ILoggingEvent> encoder,
            Appender<ILoggingEvent> console,
            boolean consoleHasAll) {
        this.logback = logback;
        this.path = path;
        this.encoder = encoder;
        this.console = console;
        this.consoleHasAll = consoleHasAll;
        setContext(logback);
    }

    /** Tells of streams that fail and recover; each roll opens a new one. */
    private final class Rolling extends RollingFileAppender<ILoggingEvent> implements RecoveryListener {
        @Override
        public void openFile(String name) throws IOException {
            super.openFile(name);
            if (getOutputStream() instanceof ResilientOutputStreamBase stream) {
                stream.addRecoveryListener(this);
            }
            trouble = null;
        }

        @Override
        public void newFailure(IOException e) {
            trouble = e.getMessage();
        }

        @Override
        public void recoveryOccured() {
            trouble = null;
        }
    }

    @Override
    public synchronized void start() {
        super.start();
        open();
        tell();
    }

    private void open() {
        triedAt = System.nanoTime();
        file = new Rolling();
        file.setContext(logback);
        // without a name: the old appender of the same file ends after this one has begun, and Logback allows that to
        // these only
        file.setFile(path);
        file.setEncoder(encoder);
        FixedWindowRollingPolicy window = new FixedWindowRollingPolicy();
        window.setContext(logback);
        window.setParent(file);
        window.setFileNamePattern(path + ".%i");
        window.setMinIndex(1);
        window.setMaxIndex(FILES);
        window.start();
        SizeBasedTriggeringPolicy<ILoggingEvent> trigger = new SizeBasedTriggeringPolicy<>();
        trigger.setContext(logback);
        trigger.setMaxFileSize(FileSize.valueOf(FILE_SIZE));
        trigger.start();
        file.setRollingPolicy(window);
        file.setTriggeringPolicy(trigger);
        if (isWritable()) {
            file.start();
        }
    }

    /** Tried first, since Logback keeps to itself why an appender does not start. */
    private boolean isWritable() {
        File folder = new File(path).getAbsoluteFile().getParentFile();
        folder.mkdirs();
        try (FileOutputStream tried = new FileOutputStream(path, true)) {
            tried.flush();
            return true;
        } catch (IOException e) {
            trouble = e.getMessage().replace(path, "").strip().replaceAll("^\\((.*)\\)$", "$1");
            return false;
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (!file.isStarted() && System.nanoTime() - triedAt > TRY_AGAIN_NANOS) {
            open();
        }
        boolean failed = trouble != null;
        if (file.isStarted()) {
            file.doAppend(event);
        }
        if (trouble != null) {
            tell();
        }
        // the event with which a file recovers is not in it
        if ((failed || trouble != null) && !consoleHasAll) {
            console.doAppend(event);
        }
        tell();
    }

    /** Says once that the file cannot be written, and once that it can again. */
    private void tell() {
        if (trouble != null && !toldOfTrouble) {
            tell(Level.ERROR, "Failed to write the log file {}: {}; logging to the console", path, trouble);
        } else if (trouble == null && toldOfTrouble) {
            tell(Level.INFO, "Resumed writing the log file {}", path);
        }
        toldOfTrouble = trouble != null;
    }

    private void tell(Level level, String text, Object... arguments) {
        String logger = LogFile.class.getName();
        console.doAppend(new LoggingEvent(logger, logback.getLogger(logger), level, text, null, arguments));
    }

    @Override
    public synchronized void stop() {
        file.stop();
        console.stop();
        super.stop();
    }
}
