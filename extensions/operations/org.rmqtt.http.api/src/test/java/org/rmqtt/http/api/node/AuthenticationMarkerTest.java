package org.rmqtt.http.api.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuthenticationMarkerTest {
    @TempDir
    Path data;

    private boolean hasCredentials;

    private AuthenticationMarker start(boolean withCredentials) {
        hasCredentials = withCredentials;
        return new AuthenticationMarker(data, () -> hasCredentials);
    }

    private void change(AuthenticationMarker marker, boolean withCredentials) {
        hasCredentials = withCredentials;
        marker.update();
    }

    @Test
    void credentialsThatAreLostBetweenTwoRunsKeepTheApiClosedUntilTheyReturn() {
        assertThat(start(false).areCredentialsLost()).isFalse();
        start(true);
        change(start(false), false);

        AuthenticationMarker marker = start(false);
        assertThat(marker.areCredentialsLost()).isTrue();
        assertThat(marker.conditions()).singleElement().asString().contains("http-api-protected");

        change(marker, true);
        assertThat(marker.conditions()).isEmpty();
    }

    @Test
    void theOperatorOpensTheApiOnARunningNodeOrByDeletingTheMarker() throws IOException {
        change(start(true), false);
        assertThat(start(false).areCredentialsLost()).isFalse();

        start(true);
        AuthenticationMarker marker = start(false);
        Files.delete(data.resolve("http-api-protected"));
        marker.update();
        assertThat(marker.areCredentialsLost()).isFalse();
    }
}
