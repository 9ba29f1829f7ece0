package org.rmqtt.runtime.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class RequiredPluginsFormatTest {
    @FormatSample(file = "required-plugins/files.txt", writers = RequiredPlugins.class)
    void files(Sample sample, @TempDir Path data) throws IOException {
        RequiredPlugins plugins = new RequiredPlugins(data.resolve("security-plugins"), () -> 0);
        plugins.configure(Set.of("listed"), Set.of("started"));
        plugins.started("started");
        List.of("listed", "started", "released").forEach(plugins::serviceAdded);
        plugins.serviceRemoved("released");
        plugins.release("released");
        plugins.persist();
        sample.addFiles(data);

        RequiredPlugins read = new RequiredPlugins(data.resolve("security-plugins"), () -> 0);
        assertThat(read.missing()).containsExactly("listed", "started");
        assertThat(read.released()).containsExactly("released");
        assertThat(read.isDisabled("started", Set.of("started"))).isFalse();
    }
}
