package org.rmqtt.itest.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.rmqtt.test.support.SourceTree;

/** Each kind of alarm in the sources has a remedy and an alert rule. {@code OperationIT} checks the rules' metric in a scrape. */
class AlarmKindsIT {
    private static final String WATCH_PACKAGE = "package org.rmqtt.http.api.watch;";

    /** The arguments that only pass on a kind, which is found where it is defined. */
    private static final Set<String> PASSED_ON =
            Set.of("ALARM", "RetainedIncidents.ALARM", "subject", "condition.kind()");

    private static final Set<String> KINDS = new TreeSet<>();

    @BeforeAll
    static void findKinds() throws IOException {
        for (Path module : SourceTree.modules()) {
            Path main = module.resolve("src/main/java");
            if (Files.isDirectory(main)) {
                try (Stream<Path> files = Files.walk(main)) {
                    for (Path file : files.filter(Files::isRegularFile).toList()) {
                        addKinds(file, Files.readString(file));
                    }
                }
            }
        }
    }

    private static void addKinds(Path file, String source) {
        if (source.contains("AlarmSource")) {
            KINDS.addAll(matches(source, "String ALARM = \"(\\w+)\""));
            addArguments(file, matches(source, "new (?:AlarmSource\\.)?Condition\\(\\s*([^,]+),"));
        }
        if (source.startsWith(WATCH_PACKAGE)) {
            addArguments(file, matches(source, "new Finding\\(\\s*(?:text,\\s*)?([^,]+),"));
        }
        // a failed health check raises the alarm that is named after its subject
        if (file.endsWith("Health.java")) {
            matches(source, "subjects\\(\\) \\{([^}]+)}").forEach(list -> KINDS.addAll(matches(list, "\"(\\w+)\"")));
        }
    }

    private static void addArguments(Path file, List<String> arguments) {
        for (String argument : arguments) {
            if (!PASSED_ON.contains(argument)) {
                assertThat(argument).as("the kind of an alarm in %s", file).matches("\"\\w+\"");
                KINDS.add(argument.replace("\"", ""));
            }
        }
    }

    private static List<String> matches(String text, String regex) {
        return Pattern.compile(regex, Pattern.MULTILINE)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static String read(String file) throws IOException {
        return Files.readString(SourceTree.root().resolve(file));
    }

    @Test
    void eachKindHasASectionOfTheTroubleshootingPage() throws IOException {
        assertThat(matches(read("docs/guides/troubleshooting.md"), "^## (.*)"))
                .isNotEmpty()
                .containsExactlyElementsOf(KINDS);
    }

    @Test
    void eachKindHasAnAlertRuleAndNoRuleUsesAnotherMetricOfTheBroker() throws IOException {
        Stream<String> alarms = KINDS.stream().map(kind -> "rmqtt_alarms_active{kind=\"" + kind + "\"} > 0");

        assertThat(matches(read("run/prometheus-alerts.yaml"), "^ +expr: (.*)"))
                .containsExactlyElementsOf(Stream.concat(Stream.of("up{job=\"rmqtt\"} == 0"), alarms)
                        .toList());
    }
}
