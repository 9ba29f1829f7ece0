package org.rmqtt.support.toml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FileTextTest {
    private static final String TEXT = "# Büro, 办公室 \uD83D\uDE00\nnode.id = 1\nlog.file = 'ö.log'\n";

    @ParameterizedTest
    @CsvSource({
        "UTF-8, '', LF",
        "UTF-8, \uFEFF, CRLF",
        "UTF-8, \uFEFF, CR",
        "UTF-16LE, \uFEFF, CRLF",
        "UTF-16BE, \uFEFF, LF",
        "UTF-16LE, '', CRLF",
        "UTF-16BE, '', LF"
    })
    void readsAndWritesAFileAsItWasSaved(String charset, String mark, String lineEnds) {
        String lineEnd = lineEnds.replace("CR", "\r").replace("LF", "\n");
        byte[] bytes = (mark + TEXT.replace("\n", lineEnd)).getBytes(Charset.forName(charset));
        FileText file = FileText.of(bytes);
        assertThat(TomlFile.parse("f", file.text()).values()).isEqualTo(Map.of("node.id", 1, "log.file", "ö.log"));
        assertThat(file.bytes()).isEqualTo(bytes);
        String other = TomlFile.parse("f", file.text()).with("node.id", 22).text();
        assertThat(file.with(other).bytes())
                .isEqualTo(
                        (mark + TEXT.replace("= 1", "= 22").replace("\n", lineEnd)).getBytes(Charset.forName(charset)));
    }

    @ParameterizedTest
    @CsvSource({"windows-1252,Büro", "GBK,办公室", "Shift_JIS,表示", "windows-1251,Контора"})
    void aCommentMayBeInAnyCodePageAndStays(String charset, String comment) {
        byte[] bytes = ("# " + comment + "\nnode.id = 1\n").getBytes(Charset.forName(charset));
        FileText file = FileText.of(bytes);
        assertThat(TomlFile.parse("f", file.text()).values()).isEqualTo(Map.of("node.id", 1));
        assertThat(file.bytes()).isEqualTo(bytes);
    }

    @Test
    void aValueInACodePageIsNamedWithItsLine() {
        byte[] bytes = "# ü\nnode.id = 1\nlog.file = \"Büro.log\"\n".getBytes(StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> TomlFile.parse("f", FileText.of(bytes).text()))
                .hasMessage("f:3: log.file contains characters in an unknown encoding; save the file as UTF-8");
    }
}
