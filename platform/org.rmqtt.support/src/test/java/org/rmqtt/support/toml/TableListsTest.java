package org.rmqtt.support.toml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TableListsTest {
    private static TomlFile parse(String text) {
        return TomlFile.parse("f", text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n"})
    void theFirstTableIsWrittenAsInTheManualSoThatAnotherCanBeAppended(String end) {
        String shipped = "# Queues\n#[[queues]]\n#name = 'orders'\n";
        String saved = parse(shipped.replace("\n", end))
                .with("queues.0.name", "one")
                .with("queues.0.max", 1)
                .text();

        assertThat(saved).isEqualTo((shipped + "\n[[queues]]\nname = \"one\"\nmax = 1\n").replace("\n", end));
        assertThat(parse(saved + "[[queues]]\nname = 'two'\n").values()).containsEntry("queues.1.name", "two");
    }

    @Test
    void aNestedListGetsItsOwnHeadersWhicheverKeyComesFirst() {
        TomlFile file = parse("")
                .with("b.0.e.0.local.topic", 1)
                .with("b.1.name", 2)
                .with("b.0.name", 3)
                .with("b.0.e.1.qos", 4)
                .with("limit", 5);

        assertThat(file.text())
                .isEqualTo(
                        "limit = 5\n[[b]]\nname = 3\n\n[[b.e]]\nlocal.topic = 1\n\n[[b.e]]\nqos = 4\n\n[[b]]\nname = 2\n");
    }

    @Test
    void aListWithinBracesIsWrittenInBrackets() {
        assertThat(parse("b = [{ n = 1 }]")
                        .with("b.0.e.0.t", 2)
                        .with("b.1.e.0.t", 3)
                        .text())
                .isEqualTo("b = [{ n = 1, e = [{ t = 2 }] }, { e = [{ t = 3 }] }]");
    }

    @Test
    void numberedKeysLoadAndBecomeTablesWithTheirCommentsAtTheNextWrite() {
        TomlFile file =
                parse("# top\nq.0.name = 'a'  # first\n# why\nq.0.max = 0x10\nlimit = 1\nq.1.name = 'b'\n# end\n");
        assertThat(file.values()).containsEntry("q.1.name", "b");

        assertThat(file.with("q.1.max", 2).text()).isEqualTo("""
                        # top
                        limit = 1
                        # end

                        [[q]]
                        name = 'a'  # first
                        # why
                        max = 0x10

                        [[q]]
                        name = 'b'
                        max = 2
                        """);
        assertThat(file.with("limit", 2).text()).isEqualTo(file.text().replace("limit = 1", "limit = 2"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    q.0.n = 1;q.0.m = 2;;[[q]];n = 2 | 4: [[q]] cannot be mixed with q.0.n in line 1; write every table of this list as [[q]]
                    [[b]];e.0.t = 1;[[b.e]];t = 2    | 3: [[b.e]] cannot be mixed with b.0.e.0.t in line 2; write every table of this list as [[b.e]]
                    """)
    void mixedFormsAreReportedWithBothLines(String lines, String message) {
        assertThatThrownBy(() -> parse(lines.replace(';', '\n'))).hasMessage("f:" + message);
    }

    @Test
    void aRemovedTableKeepsItsHeaderOnlyWhileAnotherFollows() {
        TomlFile file = parse("# top\n\n[[q]]\nn = 1\n\n[[q]]\nn = 2\n").without("q.0.n");

        assertThat(file.values()).isEqualTo(Map.of("q.1.n", 2));
        assertThat(file.with("q.0.n", 3).text()).isEqualTo("# top\n\n[[q]]\nn = 3\n\n[[q]]\nn = 2\n");
        assertThat(file.without("q.1.n").text()).isEqualTo("# top\n");
    }

    @Test
    void aListenerMayBeNamedByANumber() {
        assertThat(parse("[listener.tcp.a]\naddr = 1\n")
                        .withKey("listener.tcp.1.addr", 2)
                        .text())
                .isEqualTo("listener.tcp.1.addr = 2\n[listener.tcp.a]\naddr = 1\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "# one\n# two",
                "# one\r\n[[b]] # two\r\n[b.p]\r\n[[b.e]]\r\n",
                "# one\nb.2.e.1.t = 7 # two\nb.0.n = 7\n",
                "[[b]] # one\n# two\ne.1.t = 7\n[other]\n"
            })
    void anySequenceOfChangesKeepsAllValuesAndComments(String start) {
        List<String> keys = List.of("top", "b.%d.n", "b.%d.p.x", "b.%d.e.%d.t", "b.%d.e.%d.l.f", "r.x.%d.a");
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            TomlFile file = parse(start);
            Map<String, Object> expected = new HashMap<>(file.values());
            for (int step = 0; step < 60; step++) {
                String path = keys.get(random.nextInt(keys.size())).formatted(random.nextInt(3), random.nextInt(2));
                if (random.nextBoolean()) {
                    file = file.with(path, step);
                    expected.put(path, step);
                    assertThat(file.text()).doesNotContain(path.contains(".") ? path : "top.");
                } else {
                    file = file.without(path);
                    expected.remove(path);
                }
                assertThat(file.values()).as("seed %d: %s", seed, file.text()).isEqualTo(expected);
            }
            assertThat(file.text()).contains("# one");
        }
    }
}
