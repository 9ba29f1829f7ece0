package org.rmqtt.auth.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.support.hash.HashKind;

class SecretGeneratorTest {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(output, true, ISO_8859_1);
    private PasswordFile file;
    private Path list;

    @BeforeEach
    void nameFiles(@TempDir Path directory) {
        file = new PasswordFile(directory.resolve("passwd"));
        list = directory.resolve("names.txt");
    }

    private void generate(String names, Charset charset, boolean replaces) throws IOException {
        new SecretGenerator(file, replaces, out)
                .forList(Files.writeString(list, names, charset), NameList.Header.UNKNOWN);
    }

    private Map<String, String> verifiedSecrets() throws IOException {
        Map<String, String> secrets = output.toString(UTF_8)
                .lines()
                .map(line -> line.split(":", 2))
                .collect(Collectors.toMap(line -> line[0], line -> line[1]));
        Map<String, PasswordFile.User> users = file.readIfPresent();
        assertThat(secrets.keySet())
                .allMatch(name -> HashKind.SALTED_SHA512.isOf(
                        users.get(name).hash(), secrets.get(name).getBytes(UTF_8)));
        return secrets;
    }

    @Test
    void eachOfTenThousandNamesGetsItsOwnSecretAndSalt() throws IOException {
        generate(IntStream.range(0, 10_000).mapToObj(i -> "pump-" + i).collect(Collectors.joining("\n")), UTF_8, false);
        Map<String, String> secrets = verifiedSecrets();
        assertThat(Set.copyOf(secrets.values())).hasSize(10_000).allMatch(secret -> secret.matches("[A-Za-z]{24}"));
        assertThat(file.readIfPresent().values().stream()
                        .map(user -> user.hash().substring(3, 19))
                        .distinct())
                .hasSize(10_000);
        assertThat(file.path()).content().doesNotContain(secrets.get("pump-0"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsAListAsWindowsSavesIt(Charset charset) throws IOException {
        generate("\uFEFFKühler \r\n\r\n# spare\r\n pump", charset, false);
        assertThat(verifiedSecrets()).containsOnlyKeys("Kühler", "pump");
    }

    @ParameterizedTest
    @CsvSource({"a:b, no colon", "new, duplicate user name", "old, pass --replace", "Kühler, save the file as UTF-8"})
    void oneBadLineRefusesTheWholeList(String line, String cause) throws IOException {
        Files.writeString(file.path(), "old:x\n");
        assertThatThrownBy(() -> generate("new\n" + line, ISO_8859_1, false))
                .hasMessageContainingAll("names.txt:2: ", cause);
        assertThat(file.path()).hasContent("old:x\n");
        assertThat(output.size()).isZero();
    }

    @Test
    void replacesOnlyTheListedUsers() throws IOException {
        Files.writeString(file.path(), "ada:x\nold:x\n");
        generate("old", UTF_8, true);
        assertThat(verifiedSecrets()).containsOnlyKeys("old");
        assertThat(file.path()).content().startsWith("ada:x\n");
    }

    @Test
    void storesNoSecretThatItCouldNotPrint() {
        out.close();
        assertThatThrownBy(() -> new SecretGenerator(file, false, out).forUser("pump"))
                .hasMessageContaining("is unchanged");
        assertThat(file.path()).doesNotExist();
    }

    @Test
    void doesNotGrowTheFileBeyondWhatTheBrokerReads() throws IOException {
        int size = (WatchedFile.MAX_MEGABYTES << 20) - 10;
        Files.writeString(file.path(), "#".repeat(size));
        assertThatThrownBy(() -> generate("pump", UTF_8, true)).hasMessageContaining("larger than 32 MB");
        assertThat(file.path()).hasSize(size);
    }
}
