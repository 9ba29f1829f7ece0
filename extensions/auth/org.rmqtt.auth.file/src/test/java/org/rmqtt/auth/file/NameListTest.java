package org.rmqtt.auth.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.auth.file.NameList.Header;

class NameListTest {
    private static List<String> names(String text, Header header) {
        return new NameList("list.csv", text)
                .read(header).stream().map(NameList.Name::text).toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pump-1\n\n# spare, \"old\n pump-2\u00A0",
                "pump-1;52,5\r\npump-2;48,1\r\n",
                "pump-1,North\rpump-2,South\r",
                "pump-1\tNorth; upper\npump-2\tSouth",
                ";\npump-1;\npump-2;\n;\n",
                "\"pump-1\"\n\"pump-2\"\n\"\"",
                "pump-1,\"a;\"\"b\"\"\n\n# c\"\npump-2,5\" pipe",
                "sep=|\npump-1|a,b\npump-2",
                "# name;site\npump-1;North\npump-2;South",
                "# all pumps, by site\npump-1,North\npump-2,South",
                "#exported,today\nname,site\npump-1,North\npump-2,South",
                "User name;Site\npump-1;North\npump-2;South",
                "\"sep=,\"\ndevice_id,site\npump-1,a;b\npump-2,c"
            })
    void readsTheFirstColumn(String text) {
        assertThat(names(text, Header.UNKNOWN)).containsExactly("pump-1", "pump-2");
    }

    @Test
    void aPlainListMayBeginWithAnUnusualName() {
        assertThat(new NameList("list.txt", "admin\npump-1").read(Header.UNKNOWN))
                .hasSize(2);
    }

    @Test
    void aQuotedNameMayContainSeparators() {
        assertThat(names("\"CN=a,O=\"\"b\"\"\"\n\"c;d\"", Header.UNKNOWN)).containsExactly("CN=a,O=\"b\"", "c;d");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Pumpe;Ort\npump-1;Nord", "Pumpe\npump-1", "user\npump-1", "Plant 7\npump-1"})
    void asksAboutARowThatMayBeAHeader(String text) {
        assertThatThrownBy(() -> names(text, Header.UNKNOWN)).hasMessageContainingAll("list.csv:1: ", "--no-header");
        assertThat(names(text, Header.PRESENT)).containsExactly("pump-1");
        assertThat(names(text, Header.ABSENT)).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"#,Name\n1,pump-a\n2,pump-b", "# of pump;Name\n;\n1;pump-a\n2;pump-b"})
    void asksAboutAHeaderThatLooksLikeAComment(String text) {
        assertThatThrownBy(() -> names(text, Header.UNKNOWN)).hasMessageContainingAll("list.csv:1: ", "row numbers");
        assertThat(names(text, Header.PRESENT)).containsExactly("1", "2");
        assertThat(names(text, Header.ABSENT)).containsExactly("1", "2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "pump-1/pump-2;South | 2: cannot tell where",
                "pump-1,5;North | 1: cannot tell where",
                "CN=pump-1,O=plant | 1: cannot tell where",
                "pump-1,5/pump-2 | 2: this row has one column",
                "pump-1;\"a/b\"/;South | 3: the first column is empty",
                "pump-1;\"North/pump-2;South | 1: a double quote is not closed",
                "Devices;/Name;Site/pump-1;North | 2: \"Name\" looks like a header",
                "pump-1;5/Total;5 | 2: this looks like a row of totals",
                "pump-1/3.52099E+14 | 2: the spreadsheet has rounded"
            })
    void refusesWhatIsAmbiguous(String rows, String problem) {
        assertThatThrownBy(() -> names(rows.replace('/', '\n'), Header.UNKNOWN))
                .hasMessageStartingWith("list.csv:" + problem);
    }
}
