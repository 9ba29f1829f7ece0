package org.rmqtt.itest.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;
import org.rmqtt.itest.fixture.Scripts;
import org.rmqtt.itest.fixture.Tools;

/** Runs the workers that the guide prints. */
@Tag("long")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class GuideWorkersIT {
    private static final int JOBS = 1000;
    private static final int BATCH = 10;
    /** The output fills its pipe, so a worker blocks within a job when the test stops reading. */
    private static final String PADDING = " " + "x".repeat(1000) + " end";

    private static final int KEEP_ALIVE_SECONDS = 10;
    private static final String PASSWORD = "right";
    private static final List<Process> WORKERS = new ArrayList<>();
    private static final Map<Language, List<String>> COMMANDS = new EnumMap<>(Language.class);

    @TempDir
    static Path directory;

    private static BrokerProcess broker;

    /** A block of the guide, with the code that takes its Keep Alive from the environment, and the text which that code follows. */
    enum Language {
        PYTHON("1883", ", int(os.getenv('KEEP_ALIVE'))"),
        JAVA("connectWith()", ".keepAlive(Integer.parseInt(System.getenv(\"KEEP_ALIVE\")))"),
        GO("SetAutoAckDisabled(true)", "; fmt.Sscan(os.Getenv(\"KEEP_ALIVE\"), &options.KeepAlive)"),
        JS("protocolVersion: 5,", " keepalive: Number(process.env.KEEP_ALIVE),");

        private final String anchor;
        private final String keepAlive;

        Language(String anchor, String keepAlive) {
            this.anchor = anchor;
            this.keepAlive = keepAlive;
        }

        /** The name of the block, and of its queue. */
        String id() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @BeforeAll
    static void start() throws Exception {
        String queues = Stream.of(Language.values())
                .map(each -> "[[queues]]\nname = '%1$s'\ntopic_filter = '%1$s/+/order'\nack_timeout = '5m'\n"
                        .formatted(each.id()))
                .collect(Collectors.joining());
        Tools.run(directory, "mosquitto_passwd", "-c", "-b", "passwd", "worker", PASSWORD);
        broker = BrokerProcess.in(directory)
                .key("listener.tcp.external.max_inflight", "64")
                .plugin("rmqtt-http-api", "")
                .plugin("rmqtt-auth-file", "password_file = '" + directory.resolve("passwd") + "'")
                .plugin("rmqtt-queue", queues)
                .start();
        for (Language language : Language.values()) {
            COMMANDS.put(language, build(language));
        }
    }

    @AfterEach
    void stopWorkers() throws Exception {
        WORKERS.forEach(Process::destroyForcibly);
        for (Language language : Language.values()) {
            awaitQueue(language, "consumers", 0);
        }
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    /** Returns the command that starts the worker. */
    private static List<String> build(Language language) throws Exception {
        return switch (language) {
            case PYTHON -> List.of(Tools.ownPython(), source(language, directory.resolve("worker.py")));
            case JAVA ->
                List.of(
                        Jvm.JAVA,
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        source(language, directory.resolve("Worker.java")));
            case JS -> List.of("node", source(language, Scripts.installed().resolve("guide-worker.mjs")));
            case GO -> {
                for (String file : List.of("go.mod", "go.sum")) {
                    Files.copy(Tools.server("go").resolve(file), directory.resolve(file));
                }
                String source = source(language, directory.resolve("worker.go"));
                Tools.run(
                        directory, "env", "CGO_ENABLED=0", "go", "build", "-gcflags=all=-N -l", "-o", "worker", source);
                yield List.of(directory.resolve("worker").toString());
            }
        };
    }

    /** Writes the guide's block for a language, with the broker's port and the queue of that name. */
    private static String source(Language language, Path file) throws IOException {
        Matcher block = Pattern.compile("```" + language.id() + "\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(BrokerProcess.root().resolve("docs/guides/queue-workers.md")));
        assertThat(block.find()).isTrue();
        assertThat(block.group(1)).containsOnlyOnce(language.anchor);
        String text = block.group(1)
                .replace(language.anchor, language.anchor + language.keepAlive)
                .replace("1883", Integer.toString(broker.port()))
                .replace("orders", language.id());
        return Files.writeString(file, text).toString();
    }

    /** An anonymous worker with the usual Keep Alive. */
    private static ProcessBuilder worker(Language language) {
        ProcessBuilder worker = new ProcessBuilder(COMMANDS.get(language)).redirectErrorStream(true);
        worker.environment().put("KEEP_ALIVE", "60");
        return worker;
    }

    private static Process logIn(Language language, String password) throws IOException {
        ProcessBuilder worker = worker(language);
        worker.environment()
                .putAll(Map.of(
                        "MQTT_USERNAME",
                        "worker",
                        "MQTT_PASSWORD",
                        password,
                        "KEEP_ALIVE",
                        Integer.toString(KEEP_ALIVE_SECONDS)));
        Process process = worker.start();
        WORKERS.add(process);
        return process;
    }

    private static void awaitQueue(Language language, String field, long value) throws Exception {
        new Api(broker)
                .await(
                        "/queues/" + language.id(),
                        status -> status.object().get(field).getAsLong() == value);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("soak")
    void aWrongPasswordIsReported(Language language) throws Exception {
        Process worker = logIn(language, "wrong");

        assertThat(new String(worker.getInputStream().readAllBytes(), UTF_8))
                .containsPattern("(?i)bad.user.name.or.password|not.authorized");
        assertThat(worker.waitFor()).isEqualTo(1);
    }

    @Test
    @Tag("soak")
    void aJobMayOutlastTheKeepAlive() throws Exception {
        // larger than a pipe, so the job lasts until the test reads it
        String job = PADDING.repeat(300);
        Map<Language, Process> workers = new EnumMap<>(Language.class);
        try (Peer publisher = Peer.of(4, "publisher").connect(broker.port())) {
            for (Language language : Language.values()) {
                workers.put(language, logIn(language, PASSWORD));
                publisher.publish(language.id() + "/7/order", 1, job);
                awaitQueue(language, "in_flight", 1);
            }
        }

        try (Peer silent =
                Peer.of(5, "silent").keepAlive(KEEP_ALIVE_SECONDS + 1).connect(broker.port())) {
            assertThat(silent.closedWith()).as("Keep Alive timeout").isEqualTo(0x8D);
        }

        for (Language language : Language.values()) {
            Process worker = workers.get(language);
            assertThat(worker.isAlive()).as(language.id()).isTrue();
            awaitQueue(language, "in_flight", 1);
            assertThat(worker.inputReader(UTF_8).lines().anyMatch(line -> line.endsWith(job)))
                    .isTrue();
            awaitQueue(language, "messages", 0);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aWorkerThatIsKilledLosesNoJob(Language language) throws Exception {
        publishJobs(language.id() + "/7/order");
        ProcessBuilder worker = worker(language);
        List<String> output = new ArrayList<>();
        Process first = worker.start();
        WORKERS.add(first);
        try (BufferedReader lines = first.inputReader(UTF_8)) {
            while (output.size() < JOBS / 2) {
                String line = lines.readLine();
                assertThat(line).as("the worker has exited after %s", output).isNotNull();
                output.add(line);
            }
            // unlike the process's own method, this leaves the pipe open
            first.toHandle().destroyForcibly();
            lines.lines().forEach(output::add);
        }
        assertThat(jobs(output)).hasSizeLessThan(JOBS);

        Path log = directory.resolve(language.id() + ".log");
        WORKERS.add(worker.redirectOutput(log.toFile()).start());
        awaitQueue(language, "messages", 0);
        output.addAll(Files.readAllLines(log));

        assertThat(jobs(output))
                .containsExactlyElementsOf(IntStream.range(0, JOBS).boxed().toList());
    }

    private static void publishJobs(String topic) throws IOException {
        try (Peer publisher = Peer.of(4, topic).connect(broker.port())) {
            for (int job = 0; job < JOBS; job += BATCH) {
                for (int i = 0; i < BATCH; i++) {
                    publisher.sendPublish(2, topic, i + 1, Props.none(), (job + i) + PADDING);
                }
                for (int i = 0; i < BATCH; i++) {
                    publisher.awaitAck(4, i + 1);
                }
            }
        }
    }

    private static List<Integer> jobs(List<String> output) {
        return output.stream()
                .filter(line -> line.endsWith(PADDING))
                .map(line -> Integer.valueOf(line.split(" ", 3)[1]))
                .distinct()
                .sorted()
                .toList();
    }
}
