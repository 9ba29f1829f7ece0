package org.rmqtt.container;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CfgFileTest {
    @TempDir
    Path etc;

    /** {@code loaded} is what File Install makes of the text. */
    private Map<String, Object> read(String text, Map<String, String> loaded) throws IOException {
        Path file = Files.writeString(etc.resolve("org.rmqtt.acl.cfg"), text);
        Map<String, Object> properties = new HashMap<>(loaded);
        properties.put("felix.fileinstall.filename", file.toUri().toString());
        Map<String, Object> written = CfgFile.asWritten(properties, Map.of("karaf.etc", "/etc")::get);
        written.remove("felix.fileinstall.filename");
        return written;
    }

    private static String misread(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    @Test
    void thePlaceholdersOfTheBrokerSurvive() throws IOException {
        assertThat(read("a = x/${username}/#\nb = ${karaf.etc}/${clientid}", Map.of("a", "x//#", "b", "/etc/")))
                .isEqualTo(Map.of("a", "x/${username}/#", "b", "/etc/${clientid}"));
        assertThat(read("a = ${$}x/${username}", Map.of("a", "x/"))).isEqualTo(Map.of("a", "${$}x/${username}"));
    }

    @Test
    void theySurviveBesideBackslashesAndWithKarafsEscape() throws IOException {
        String text = "a = p\\\\\\\\w ${username}\nb = $\\\\{username}";

        assertThat(read(text, Map.of("a", "p\\w ", "b", "${username}")))
                .isEqualTo(Map.of("a", "p\\\\w ${username}", "b", "${username}"));
    }

    @Test
    void aValueThatIsNewerThanTheFileStays() throws IOException {
        assertThat(read("a = x/${username}", Map.of("a", "y/${clientid}"))).isEqualTo(Map.of("a", "y/${clientid}"));
    }

    @Test
    void anUnsetVariableDoesNotBecomeAGuessableSecret() throws IOException {
        assertThat(read("token = ${env:RMQTT_UNSET}", Map.of("token", ""))).isEqualTo(Map.of("token", ""));
    }

    @Test
    void utf8AndLatin1BothWork() throws IOException {
        assertThat(read(
                        "",
                        Map.of(misread("\uFEFFa"), misread("küche/机密"), "b", "küche", misread("\uFEFF#"), "comment")))
                .isEqualTo(Map.of("a", "küche/机密", "b", "küche"));
    }
}
