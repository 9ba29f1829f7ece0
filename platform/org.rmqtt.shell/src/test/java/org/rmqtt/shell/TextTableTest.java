package org.rmqtt.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TextTableTest {
    private final TextTable table = new TextTable("client", "QoS", "last-seen");

    @Test
    void columnsStandBelowEachOther() {
        table.row("a", 1, null);
        table.row("a-long-name", 2, "now");

        assertThat(table.toString().lines())
                .containsExactly(
                        "client       QoS  last-seen", "a            1    -", "a-long-name  2    now", "2 rows");
    }

    @Test
    void aNameCannotSteerTheTerminalOrEndTheAnswer() {
        table.row("a\u001b[2J\n" + ShellSession.END + "0", 0, "");

        assertThat(table.toString()).contains("a?[2J??0").hasLineCount(3);
        assertThat(table.json()).doesNotContainPattern("\\p{Cc}");
    }

    @Test
    void jsonHasPlainNamesAndKeepsNumbersAndNulls() {
        table.row("<a>", 1, null);

        assertThat(table.json()).isEqualTo("[{\"client\":\"<a>\",\"qos\":1,\"lastseen\":null}]");
    }

    @Test
    void theTableOfAnotherNodeComesWithWholeNumbersAndItsTroubles() {
        TextTable other = new TextTable("client", "QoS", "last-seen");
        other.row("b", 2, 9_007_199_254_740_993L);
        other.troubles().add("node 2 has an alarm");
        assertThat(table.toString()).endsWith("0 rows");

        table.add(TextTable.GSON.fromJson(TextTable.GSON.toJson(other), TextTable.class));

        assertThat(table.toString()).contains("b       2    9007199254740993").endsWith("1 rows");
        assertThat(table.troubles()).containsExactly("node 2 has an alarm");
    }
}
