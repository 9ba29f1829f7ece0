package org.rmqtt.support.login;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.support.backup.DataFiles;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class AdminTokenFormatTest {
    @TempDir
    Path data;

    @FormatSample(file = "files-that-earlier-releases-ignore/admin-token.txt", writers = AdminToken.class)
    void token(Sample sample) throws IOException {
        String token = AdminToken.readOrCreate(data);
        Path file = data.resolve(AdminToken.FILE);

        sample.mask("rmqtt_[\\w-]{43}", "rmqtt_<random>");
        sample.add(AdminToken.FILE, Files.readString(file));
        assertThat(AdminToken.readOrCreate(data)).isEqualTo(token);
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(DataFiles.isDisposable(AdminToken.FILE)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "rmqtt_truncated", "\0\0\0\0", "ÿ"})
    void aDamagedFileIsReplaced(String content) throws IOException {
        Files.writeString(data.resolve(AdminToken.FILE), content);
        assertThat(AdminToken.read(data)).isEmpty();

        String token = AdminToken.readOrCreate(data);

        assertThat(AdminToken.read(data)).contains(token);
    }
}
