package org.rmqtt.itest.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.test.support.SourceTree;

/** Each kind of alarm has a remedy and an alert rule. {@code OperationIT} checks the rules' metric in a scrape. */
class AlarmKindsIT {
    private static final List<String> KINDS =
            Stream.of(AlarmKind.values()).map(AlarmKind::id).sorted().toList();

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
