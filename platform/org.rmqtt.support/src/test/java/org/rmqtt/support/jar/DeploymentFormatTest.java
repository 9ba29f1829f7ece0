package org.rmqtt.support.jar;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class DeploymentFormatTest {
    @FormatSample(file = "files-that-earlier-releases-ignore/deployed.txt", writers = DeploymentStore.class)
    void deployed(Sample sample, @TempDir Path plugins, @TempDir Path data) throws IOException {
        Path jar = Files.writeString(plugins.resolve("a.jar"), "bundle");
        Files.setLastModifiedTime(jar, FileTime.fromMillis(1_000_000));
        DeploymentStore store = new DeploymentStore(data);
        DeploymentStore.Skipped skipped =
                new DeploymentStore.Skipped(DeploymentStore.stamp(jar), "reason", true, "good.jar");
        store.save("good.jar", jar);
        store.skip(jar, skipped);
        sample.addFileNames(data);
        sample.addProperties(data, "deployed/a.jar.skipped");
        assertThat(store.skipped(jar)).contains(skipped);
    }
}
