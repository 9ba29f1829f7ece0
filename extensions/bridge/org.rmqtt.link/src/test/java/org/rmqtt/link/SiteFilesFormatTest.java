package org.rmqtt.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class SiteFilesFormatTest {
    @FormatSample(file = "files-that-earlier-releases-ignore/link-filters.txt", writers = FilterFile.class)
    void filters(Sample sample, @TempDir Path data) throws IOException {
        List<String> filters = List.of("a/+/#", "\u00e4 b\n");
        assertThat(new FilterFile(data, 0).write(filters)).isTrue();
        sample.addFiles(data);
        Files.writeString(data.resolve(FilterFile.FILE), "%zz\n\n%23%2Fx\n", StandardOpenOption.APPEND);
        assertThat(new FilterFile(data, 0).read()).isEqualTo(filters);
    }

    @FormatSample(
            file = "files-that-earlier-releases-ignore/link-site.txt",
            writers = {SiteHistory.class, SiteIdentity.class})
    void site(Sample sample, @TempDir Path data) throws IOException {
        ClusterView view = new ClusterView(2, true, List.of(1L, 2L), 1, "cluster-id", "", "", 0, 0, 0, Map.of());
        Duration retry = Duration.ofSeconds(5);
        new SiteHistory(data, "first").identity(view, retry);
        SiteIdentity site = new SiteHistory(data, "second").identity(view, retry);
        sample.addFiles(data);
        sample.add("CONNECT property " + SiteIdentity.PROPERTY, site.text());
        sample.add("holder", site.asHolder(List.of("first"), List.of("clone", "another")));
        assertThat(SiteIdentity.parse(site.text())).hasValue(site);
    }
}
