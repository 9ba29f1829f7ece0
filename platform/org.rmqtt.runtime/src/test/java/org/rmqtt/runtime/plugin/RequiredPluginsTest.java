package org.rmqtt.runtime.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequiredPluginsTest {
    private static final String GUARD = "example guard";

    @TempDir
    Path directory;

    private long nanos;

    private static Set<String> guardIf(boolean isNamed) {
        return isNamed ? Set.of(GUARD) : Set.of();
    }

    private RequiredPlugins start(Set<String> listed, Set<String> disabled) {
        RequiredPlugins node = new RequiredPlugins(directory.resolve("security-plugins"), () -> nanos);
        node.configure(listed, disabled);
        return node;
    }

    private RequiredPlugins runAndLose(boolean isListed) {
        RequiredPlugins node = start(guardIf(isListed), Set.of());
        node.serviceAdded(GUARD);
        assertThat(node.missing()).isEmpty();
        node.serviceRemoved(GUARD);
        assertThat(node.missing()).containsExactly(GUARD);
        return node;
    }

    @ParameterizedTest
    @CsvSource({
        // listed before, unloaded, listed after the restart, disabled after the restart, required
        "true,  false, true,  false, true",
        "false, false, false, false, true",
        "false, false, true,  false, true",
        "true,  false, false, false, false",
        "false, false, false, true,  false",
        "false, true,  false, false, false",
        "true,  true,  true,  false, false"
    })
    void onlyAnExplicitChangeReleasesAPluginThatHasRun(
            boolean wasListed, boolean isUnloaded, boolean isListed, boolean isDisabled, boolean isRequired) {
        RequiredPlugins node = runAndLose(wasListed);
        if (isUnloaded) {
            node.release(GUARD);
        }
        for (int restarts = 0; restarts < 2; restarts++) {
            node.persist();
            node = start(guardIf(isListed), guardIf(isDisabled));
            assertThat(node.missing()).containsExactlyElementsOf(guardIf(isRequired));
            assertThat(node.released()).containsExactlyElementsOf(guardIf(!isRequired));
        }
    }

    @ParameterizedTest
    @CsvSource({
        // disabled when it was started, disabled at the restart, started again
        "false, false, true",
        "true,  true,  true",
        "true,  false, true",
        "false, true,  false"
    })
    void aPluginThatWasStartedByHandStartsAgainUnlessItWasDisabledSince(
            boolean wasDisabled, boolean isDisabled, boolean isStartedAgain) {
        RequiredPlugins node = start(Set.of(), guardIf(wasDisabled));
        node.started(GUARD);
        node.serviceAdded(GUARD);
        for (int restarts = 0; restarts < 2; restarts++) {
            node.persist();
            node = start(Set.of(), guardIf(isDisabled));
            assertThat(node.unlisted()).containsExactlyElementsOf(guardIf(isStartedAgain));
        }
    }

    @Test
    void aShippedPluginIsRequiredAsSoonAsItIsListed() {
        Set<String> listed = Set.of("rmqtt-acl", "rmqtt-web-hook");
        RequiredPlugins node = start(listed, Set.of());
        assertThat(node.missing()).containsExactly("rmqtt-acl");

        node.release("rmqtt-acl");
        node.configure(listed, Set.of());
        assertThat(node.missing()).as("after an unrelated edit").isEmpty();
        node.persist();
        assertThat(start(listed, Set.of()).missing()).containsExactly("rmqtt-acl");
    }

    @Test
    void aPluginThatStillHasAServiceIsNotReleased() {
        RequiredPlugins node = start(Set.of(), Set.of());
        node.serviceAdded(GUARD);
        node.serviceAdded(GUARD);
        node.serviceRemoved(GUARD);
        assertThat(node.release(GUARD)).isFalse();
        node.serviceRemoved(GUARD);
        assertThat(node.missing()).containsExactly(GUARD);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void aReleasedPluginIsReportedForTenMinutesOrWhileItIsListed(boolean isListed) {
        RequiredPlugins node = runAndLose(isListed);
        node.release(GUARD);
        node.expire(GUARD);
        nanos += RequiredPlugins.REPORTED_FOR.toNanos() - 1;
        node.expire(GUARD);
        assertThat(node.released()).containsExactly(GUARD);
        nanos++;
        node.expire(GUARD);
        assertThat(node.released()).containsExactlyElementsOf(guardIf(isListed));
    }

    @Test
    void aDataDirectoryWithoutTheFileRequiresNothing() {
        RequiredPlugins node = start(Set.of(GUARD), Set.of());
        assertThat(node.missing()).isEmpty();
        assertThat(node.readError()).isEmpty();
    }

    @Test
    void aCorruptFileIsReportedAndNotOverwritten() throws IOException {
        Path file = Files.writeString(directory.resolve("security-plugins"), "garbage");
        RequiredPlugins node = start(Set.of("rmqtt-acl"), Set.of());
        node.persist();
        assertThat(node.readError().orElseThrow()).contains(file.toString());
        assertThat(file).hasContent("garbage");
    }
}
