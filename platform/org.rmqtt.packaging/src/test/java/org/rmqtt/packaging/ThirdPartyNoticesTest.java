package org.rmqtt.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ThirdPartyNoticesTest {
    @TempDir
    Path root;

    private final List<String> classPath = new ArrayList<>();

    private Path write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        return Files.writeString(root.resolve(file), text);
    }

    private byte[] library(String name, String license, String... entries) throws IOException {
        String base = "repository/com/acme/" + name + "/1/" + name + "-1";
        write(base + ".pom", "<groupId>com.acme</groupId><licenses><name>" + license + "</name></licenses>");
        byte[] jar = Jars.of(entries);
        classPath.add(Files.write(root.resolve(base + ".jar"), jar).toString());
        return jar;
    }

    private String notices(byte[] jar) throws IOException {
        write("pom.xml", "<module>a</module>");
        write("a/target/classpath.txt", String.join(File.pathSeparator, classPath));
        write("cnf/licenses/accepted.txt", "MIT  The MIT License\r\nLGPL-3.0 Lesser\r\n");
        write("cnf/licenses/LGPL-3.0.txt", "the text of the LGPL");
        return new ThirdPartyNotices(root).of(Files.write(root.resolve("packaged.jar"), jar));
    }

    @Test
    void onlyPackagedLibrariesAreListedWithTheirTexts() throws IOException {
        library("copied", "The MIT License", "a/A.class", "META-INF/NOTICE");
        library("relocated", "The MIT License", "b/B.class", "LICENSE.md");
        library("unused", "GPL", "c/C.class");
        assertThat(notices(Jars.of("a/A.class", "org/rmqtt/shaded/b/B.class", "org/rmqtt/Own.class")))
                .contains(
                        "com.acme:copied:1  MIT  [1]",
                        "com.acme:relocated:1  MIT  [2]",
                        "META-INF/NOTICE",
                        "LICENSE.md")
                .doesNotContain("unused");
    }

    @Test
    void anUnknownLicenseAMissingTextAndAnUnknownClassFail() throws IOException {
        library("strict", "GPL", "a/A.class", "LICENSE");
        library("bare", "The MIT License", "b/B.class");
        assertThatThrownBy(() -> notices(Jars.of("a/A.class", "b/B.class")))
                .hasMessageContainingAll("strict:1: unknown license: GPL", "bare:1: its jar has no license text");
        assertThatThrownBy(() -> notices(Jars.of("c/C.class")))
                .hasMessageContaining("c/C.class comes from no known dependency");
    }

    @Test
    void anLgplLibraryMustStayAJarOfItsOwn() throws IOException {
        byte[] original = library("lesser", "Lesser", "a/A.class");
        assertThat(notices(Jars.of(Map.of("lib/any.jar", original)))).contains("the text of the LGPL");
        assertThatThrownBy(() -> notices(Jars.of("a/A.class", "org/rmqtt/Own.class")))
                .hasMessageContaining("jar of its own");
    }
}
