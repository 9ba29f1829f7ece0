package org.rmqtt.support.toml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TomlFileTest {
    private static TomlFile parse(String... lines) {
        return TomlFile.parse("f.toml", String.join("\n", lines));
    }

    @Test
    void givesValuesInTheOrderOfTheFileWithTheirLines() {
        TomlFile file = parse(
                "z = 1",
                "[t]",
                "y.b = 'x' # comment",
                "y.a = [",
                "  1, # one",
                "]",
                "[[r]]",
                "k = true",
                "[[r]]",
                "k = 2.5");
        assertThat(file.values().keySet()).containsExactly("z", "t.y.b", "t.y.a", "r.0.k", "r.1.k");
        assertThat(file.values()).containsEntry("t.y.a", List.of(1)).containsEntry("r.1.k", 2.5);
        assertThat(file.at("t.y.a")).isEqualTo("f.toml:4");
        assertThat(file.at("r.1.k")).isEqualTo("f.toml:10");
        assertThat(file.at("other")).isEqualTo("f.toml");
    }

    @Test
    void takesTablesInBracesOverSeveralLinesWithACommaAtTheEnd() {
        TomlFile file = parse(
                "listener.tcp.external = { # ours",
                "  addr = \"127.0.0.1:1883\",",
                "",
                "  max_packet_size = \"2MB\", # {",
                "}",
                "rule.x = [ { action = '}', topics = [ 'a,b',",
                "  'c', ], }, { action = \"\"\"",
                "}\"\"\" } ]",
                "node.id = 2");
        assertThat(file.values().keySet())
                .containsExactly(
                        "listener.tcp.external.addr",
                        "listener.tcp.external.max_packet_size",
                        "rule.x.0.action",
                        "rule.x.0.topics",
                        "rule.x.1.action",
                        "node.id");
        assertThat(file.values())
                .containsEntry("rule.x.0.topics", List.of("a,b", "c"))
                .containsEntry("rule.x.1.action", "}")
                .containsEntry("node.id", 2);
        assertThat(file.at("listener.tcp.external.max_packet_size")).isEqualTo("f.toml:4");
        assertThat(file.at("node.id")).isEqualTo("f.toml:9");
    }

    @Test
    void takesLineEndsThatWereConvertedTwice() {
        assertThat(TomlFile.parse("f", "# c\r\r\na = 1\r\r\nb = 'x'\r\r\n").values())
                .isEqualTo(Map.of("a", 1, "b", "x"));
    }

    @Test
    void takesTheBlanksOfWebPages() {
        assertThat(parse("\u00A0a\u00A0=\u3000'x\u00A0y'\u00A0", "\uFEFFb = 1\u200B")
                        .values())
                .containsEntry("a", "x\u00A0y")
                .containsEntry("b", 1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "node.id = 1;;a.addr = \"127.0.0.1:1883;b = 2 | 3: a.addr: unterminated string: the closing quote is missing",
                "a = 1;b = yes;c = 3 | 2: b: invalid value: a string needs quotes; only numbers, true and false are unquoted",
                "a = 127.0.0.1:1883 | 1: a: invalid value: a string needs quotes; only numbers, true and false are unquoted",
                "a = 1;b 3;c = 4 | 2: unexpected character",
                "x.y = 1;b = 2;x.y = 3 | 3: x.y is already defined in line 1",
                "x.y = 1;b = 2;x = 3 | 3: duplicate key: it is already defined as a value or a table",
                "[x];a = 1;[x];b = 1; | 3: [x] is already defined in line 1",
                "a = 1;b = [1,;c = 3 | 2: unclosed list or table starts here",
                "a = { b = 1;c = 3; | 1: unclosed list or table starts here",
                "a =;b = 2 | 1: a: expected a value after =",
                "a = 1;b = \"C:\\qmqtt\" | 2: b: invalid escape sequence: write \\\\ for a backslash, or use single quotes",
                "a = \u201Cx\u201D | 1: a: typographic quotes are invalid: use \"",
                "a = 1;b = \"\"\"x;y | 2: b: unexpected end of file in the value",
            })
    void namesTheLineTheKeyAndWhatIsWrong(String lines, String trouble) {
        assertThatThrownBy(() -> parse(lines.split(";"))).hasMessage("f.toml:" + trouble);
    }

    @Test
    void keepsValuesOutOfMessages() {
        assertThatThrownBy(() -> parse("http_bearer_token = s3cret")).hasMessageNotContaining("s3cret");
        assertThatThrownBy(() -> parse("http_bearer_token = \"s3cret")).hasMessageNotContaining("s3cret");
    }

    @Test
    void exchangesAValueAndKeepsEverythingElse() {
        TomlFile file = parse("# top", "a = { b = 1, # one", "  c = \"x\",", "}", "[t]", "  d = 4", "");
        assertThat(file.with("a.b", 5).text()).isEqualTo(file.text().replace("b = 1", "b = 5"));
        assertThat(file.with("a.e", true).text()).isEqualTo(file.text().replace("\"x\",", "\"x\", e = true,"));
        assertThat(file.with("t.f", "y").text()).isEqualTo(file.text() + "  f = \"y\"\n");
        assertThat(file.with("g.h", 1).text()).isEqualTo(file.text().replace("}\n", "}\ng.h = 1\n"));
    }

    @Test
    void addsLinesThatEndAsTheOthersDo() {
        assertThat(TomlFile.parse("f", "a.b = 1\r\nc = 2\r\n").with("a.d", 3).text())
                .isEqualTo("a.b = 1\r\na.d = 3\r\nc = 2\r\n");
        assertThat(TomlFile.parse("f", "a = 1").with("b", 3).text()).isEqualTo("a = 1\nb = 3");
        assertThat(TomlFile.parse("f", "# nothing").with("b", 3).text()).isEqualTo("# nothing\nb = 3");
        assertThat(TomlFile.parse("f", "").with("b", 3).text()).isEqualTo("b = 3\n");
        assertThat(TomlFile.parse("f", "[t]\nc = 1\n").with("b.d", 3).text()).isEqualTo("b.d = 3\n[t]\nc = 1\n");
    }

    @Test
    void aListOfTablesGrowsInItsOwnForm() {
        assertThat(TomlFile.parse("f", "r = [\n  # none\n]\n")
                        .with("r.0.a", 1)
                        .with("r.0.b", 2)
                        .with("r.1.a", 3)
                        .text())
                .isEqualTo("r = [\n  # none\n    { a = 1, b = 2 },\n    { a = 3 },\n]\n");
        assertThat(TomlFile.parse("f", "r = [{a = '#'}]").with("r.1.a", 2).text())
                .isEqualTo("r = [{a = '#'}, { a = 2 }]");
        assertThat(TomlFile.parse("f", "[[b]]\nn = 1\n[[b.e]]\nt = 1\n")
                        .with("b.1.n", 2)
                        .with("b.0.e.1.t", 3)
                        .text())
                .isEqualTo("[[b]]\nn = 1\n[[b.e]]\nt = 1\n\n[[b.e]]\nt = 3\n\n[[b]]\nn = 2\n");
    }

    @Test
    void tablesInListsInListsHaveTheirLinesAndTakeNewKeys() {
        String bridge = "[[bridges]]\nname = 'a'\n[bridges.properties]\nx = 1\n[[bridges.entries]]\ny = 1\n";
        TomlFile file = TomlFile.parse("f", bridge + bridge);
        assertThat(file.at("bridges.1.properties.x")).isEqualTo("f:10");
        assertThat(file.at("bridges.1.entries.0.y")).isEqualTo("f:12");
        assertThat(file.with("bridges.1.paused", true).text())
                .isEqualTo(bridge + bridge.replace("'a'\n", "'a'\npaused = true\n"));
    }
}
