package org.rmqtt.http.api.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.config.ScopeLog;
import org.rmqtt.http.api.http.MirrorFile;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;
import org.rmqtt.test.support.format.Stub;

class FirstJoinFormatTest {
    @TempDir
    Path data;

    private MirrorFile<String> file(String name) {
        return new MirrorFile<>(data.resolve(name), "", () -> "", text -> text.getBytes(UTF_8));
    }

    private FirstJoin start(boolean isMember) {
        ScopeLog log = Stub.of(ScopeLog.class, Map.of("isAvailable", isMember));
        return new FirstJoin(
                data, log, () -> true, timeout -> true, List.of(file("http-api-tokens"), file("http-api-accounts")));
    }

    @FormatSample(file = "files-that-earlier-releases-ignore/joined.txt", writers = FirstJoin.class)
    void marker(Sample sample) throws IOException {
        Files.writeString(data.resolve("http-api-tokens"), "");
        Files.writeString(data.resolve("http-api-accounts"), "");
        assertThat(start(true).check()).isTrue();
        sample.add("http-api-joined", Files.readString(data.resolve("http-api-joined")));
    }

    @Test
    void aNodeKnowsItsClustersAccessFromItsFirstJoinUntilItLosesAFile() throws IOException {
        assertThat(start(false).check()).isFalse();
        FirstJoin running = start(true);
        running.reconcile();
        assertThat(start(false).check()).isTrue();

        Path accounts = Files.writeString(data.resolve("http-api-accounts"), "");
        running.reconcile();
        assertThat(start(false).check()).isTrue();

        Files.delete(accounts);
        running.reconcile();
        assertThat(start(false).check()).isFalse();
    }
}
