package org.rmqtt.itest.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.ClassArchive;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.test.support.SourceTree;

/** The light programs of {@code run/compare --applications}: the C clients, and Home Assistant's way to read a socket. */
@Tag("long")
class ApplicationsIT {
    @Test
    void librariesWorkOnABrokerFromInitThroughARestart(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        List<Application> libraries =
                Stream.of(Application.values()).filter(Application::isLibrary).toList();
        Site site = new Site(directory, new Build("this build", SourceTree.root(), Jvm.rmqttd()));
        site.addUserWithCheapHash();
        ClassArchive.lendBundles(directory.resolve("data/1"));

        assertThat(ApplicationTrial.run(libraries, site, "init", site.initBroker(), directory))
                .allSatisfy((library, outcome) -> assertThat(outcome.isFlawless())
                        .as("%n%s%n%s", Outcome.HEADER, outcome.row(library.name()))
                        .isTrue());
    }
}
