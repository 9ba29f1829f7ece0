package org.rmqtt.config.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.rmqtt.support.toml.FileText;

class EditWatchTest {
    private static final Path MAIN = Path.of("/rmqtt.toml");
    private static final Path PLUGIN = Path.of("/plugins/rmqtt-retainer.toml");
    private static final String BEFORE = "# comment\na = 1\nb = 22\n";

    private final EditWatch watch = new EditWatch(MAIN, files(BEFORE, "c = 3\n"));

    private static Map<Path, FileText> files(String main, String plugin) {
        return Map.of(MAIN, FileText.of(main), PLUGIN, FileText.of(plugin));
    }

    /** After how many looks it counts as an edit; 0 if it does not. */
    private int looksUntilEdit(Map<Path, FileText> now) {
        for (int looks = 1; looks <= 2 * EditWatch.LONG_LOOKS; looks++) {
            Optional<Map<Path, FileText>> edit = watch.look(now);
            if (edit.isPresent()) {
                assertThat(edit.get()).isEqualTo(now);
                assertThat(watch.look(now)).as("once").isEmpty();
                return looks;
            }
        }
        return 0;
    }

    @Test
    void anEditCountsWhenTwoLooksFindTheSame() {
        assertThat(watch.look(files(BEFORE, "c = 3\n"))).isEmpty();
        assertThat(watch.look(files(BEFORE + "d = 4\n", "c = 3\n"))).isEmpty();
        assertThat(looksUntilEdit(files(BEFORE + "d = 5\n", "c = 3\n"))).isEqualTo(2);
    }

    @Test
    void whatMayBeTheBeginningOfMoreHasToStandStillForLonger() {
        assertThat(looksUntilEdit(files("# comment\na = 1\n", "c = 3\n"))).isEqualTo(EditWatch.LONG_LOOKS + 1);
        assertThat(looksUntilEdit(files("x = 1\nb = 2", "c = 3\n"))).isEqualTo(EditWatch.LONG_LOOKS + 1);
        assertThat(looksUntilEdit(files("x = 1\nb = 3", "c = 3\n")))
                .as("its last line had no end before")
                .isEqualTo(2);
    }

    @Test
    void anEmptiedFileIsNoEditAndOthersStillAre() {
        for (String empty : new String[] {"", " \n\n", "\0\0\0\0", "# only a comment\n"}) {
            assertThat(looksUntilEdit(files(empty, "c = 3\n"))).as(empty).isZero();
            assertThat(watch.inForce()).isEqualTo(files(BEFORE, "c = 3\n"));
        }
        watch.look(files("", "c = 4\n"));
        assertThat(watch.look(files("", "c = 4\n"))).contains(files(BEFORE, "c = 4\n"));
        assertThat(looksUntilEdit(files("a = 2\n", "c = 4\n"))).isEqualTo(2);
        assertThat(watch.inForce()).isEqualTo(files("a = 2\n", "c = 4\n"));
    }

    @Test
    void theFileOfAPluginMayHaveCommentsOnlyOrGo() {
        assertThat(looksUntilEdit(files(BEFORE, ""))).isZero();
        assertThat(looksUntilEdit(files(BEFORE, "# c = 3\n"))).isEqualTo(2);
        assertThat(looksUntilEdit(Map.of(MAIN, FileText.of(BEFORE)))).isEqualTo(2);
    }

    @Test
    void whatTheBrokerWritesIsNoEdit() {
        FileText written = FileText.of(BEFORE + "d = 4\n");
        watch.wrote(MAIN, FileText.of(BEFORE), written);
        assertThat(looksUntilEdit(files(written.text(), "c = 3\n"))).isZero();
        // somebody has changed it just before: the next look finds what he wrote
        FileText his = FileText.of(BEFORE + "d = 5\n");
        watch.wrote(MAIN, his, FileText.of(his.text() + "e = 6\n"));
        assertThat(looksUntilEdit(files(his.text() + "e = 6\n", "c = 3\n"))).isEqualTo(2);
    }
}
