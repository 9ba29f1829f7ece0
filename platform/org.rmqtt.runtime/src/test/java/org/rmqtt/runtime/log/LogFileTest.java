package org.rmqtt.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class LogFileTest {
    @TempDir
    Path directory;

    private final LoggerContext logback = new LoggerContext();
    private final ListAppender<ILoggingEvent> console = new ListAppender<>();

    LogFileTest() {
        logback.setMDCAdapter(new LogbackMDCAdapter());
    }

    private LogFile start(Path file, boolean consoleHasAll) {
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(logback);
        encoder.setPattern("%msg%n");
        encoder.start();
        console.start();
        LogFile log = new LogFile(logback, file.toString(), encoder, console, consoleHasAll);
        log.start();
        return log;
    }

    private void write(LogFile log, String text) {
        log.doAppend(new LoggingEvent("", logback.getLogger("test"), Level.INFO, text, null, null));
    }

    private List<String> onConsole() {
        return console.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void writesToTheFileOnly() throws IOException {
        Path file = directory.resolve("log/rmqtt.log");
        LogFile log = start(file, false);
        write(log, "one");
        LogFile next = start(file, false);
        write(next, "two");
        log.stop();
        write(next, "three");
        next.stop();

        assertThat(file).content().isEqualTo("one\ntwo\nthree\n");
        assertThat(onConsole()).isEmpty();
    }

    @Test
    void goesOnOnTheConsoleWhereThereCanBeNoFolder() throws IOException {
        Path folder = Files.writeString(directory.resolve("log"), "no folder");
        Path file = folder.resolve("rmqtt.log");
        LogFile log = start(file, false);
        write(log, "the password");

        assertThat(onConsole())
                .containsExactly(
                        "Failed to write the log file " + file + ": Not a directory; logging to the console",
                        "the password");
    }

    @Test
    void goesOnOnTheConsoleWhereTheFileIsAFolder() throws IOException {
        LogFile log = start(Files.createDirectories(directory.resolve("rmqtt.log")), false);
        write(log, "the password");

        assertThat(onConsole()).hasSize(2).last().isEqualTo("the password");
        assertThat(onConsole().get(0)).endsWith(": Is a directory; logging to the console");
    }

    @Test
    @Timeout(60)
    @EnabledOnOs(OS.LINUX)
    void goesOnOnTheConsoleWhileTheDiskIsFull() throws IOException {
        Path file = Files.createSymbolicLink(directory.resolve("rmqtt.log"), Path.of("/dev/full"));
        LogFile log = start(file, false);
        write(log, "one");
        write(log, "two");

        assertThat(onConsole())
                .containsExactly(
                        "Failed to write the log file " + file + ": No space left on device; logging to the console",
                        "one",
                        "two");

        Files.delete(file);
        int written = 2;
        while (!onConsole().contains("Resumed writing the log file " + file)) {
            write(log, "line " + written++);
        }
        write(log, "in the file");
        log.stop();
        assertThat(file).content().isEqualTo("in the file\n");
        assertThat(onConsole()).as("no line is lost").hasSize(written + 2).contains("line " + (written - 1));
    }

    @Test
    void aConsoleThatHasAllLinesHasEachOnce() throws IOException {
        LogFile log = start(Files.createDirectories(directory.resolve("rmqtt.log")), true);
        write(log, "one");

        assertThat(onConsole()).singleElement().asString().startsWith("Failed to write the log file ");
    }
}
