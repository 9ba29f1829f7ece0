package org.rmqtt.itest.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;
import org.rmqtt.itest.fixture.Scripts;
import org.rmqtt.itest.fixture.Tools;

/** Runs the workers that the guide prints, and kills each one halfway through its jobs. */
@Tag("long")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class GuideWorkersIT {
    private static final int JOBS = 1000;
    private static final int BATCH = 10;
    /** The output fills its pipe, so a worker blocks within a job when the test stops reading. */
    private static final String PADDING = " " + "x".repeat(1000) + " end";

    private static final List<Process> WORKERS = new ArrayList<>();

    @TempDir
    static Path directory;

    private static BrokerProcess broker;

    @BeforeAll
    static void start() throws IOException {
        String queues = Stream.of("python", "java", "go", "js")
                .map(name -> "[[queues]]\nname = '" + name + "'\ntopic_filter = '" + name + "/+/order'\n")
                .collect(Collectors.joining());
        broker = BrokerProcess.in(directory)
                .key("listener.tcp.external.max_inflight", "64")
                .plugin("rmqtt-http-api", "")
                .plugin("rmqtt-queue", queues)
                .start();
    }

    @AfterAll
    static void stop() {
        WORKERS.forEach(Process::destroyForcibly);
        broker.close();
    }

    @Test
    void pahoPython() throws Exception {
        losesNoJob("python", Tools.ownPython(), source("python", directory.resolve("worker.py")));
    }

    @Test
    void hiveMq() throws Exception {
        String source = source("java", directory.resolve("Worker.java"));
        losesNoJob("java", Jvm.JAVA, "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), source);
    }

    @Test
    void pahoGo() throws Exception {
        for (String file : List.of("go.mod", "go.sum")) {
            Files.copy(Tools.server("go").resolve(file), directory.resolve(file));
        }
        String source = source("go", directory.resolve("worker.go"));
        Tools.run(directory, "env", "CGO_ENABLED=0", "go", "build", "-gcflags=all=-N -l", "-o", "worker", source);
        losesNoJob("go", directory.resolve("worker").toString());
    }

    @Test
    void mqttJs() throws Exception {
        losesNoJob("js", "node", source("js", Scripts.installed().resolve("guide-worker.mjs")));
    }

    /** Writes the guide's block for a language, with the broker's port and the queue of that name. */
    private static String source(String language, Path file) throws IOException {
        Matcher block = Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(BrokerProcess.root().resolve("docs/guides/queue-workers.md")));
        assertThat(block.find()).isTrue();
        String text =
                block.group(1).replace("1883", Integer.toString(broker.port())).replace("orders", language);
        return Files.writeString(file, text).toString();
    }

    private static void losesNoJob(String queue, String... command) throws Exception {
        publishJobs(queue + "/7/order");
        ProcessBuilder worker = new ProcessBuilder(command).redirectErrorStream(true);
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

        Path log = directory.resolve(queue + ".log");
        WORKERS.add(worker.redirectOutput(log.toFile()).start());
        new Api(broker)
                .await(
                        "/queues/" + queue,
                        status -> status.object().get("messages").getAsLong() == 0);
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
