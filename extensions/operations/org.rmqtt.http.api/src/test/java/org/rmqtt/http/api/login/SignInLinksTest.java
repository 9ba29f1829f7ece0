package org.rmqtt.http.api.login;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.http.api.http.NodeToken;
import org.rmqtt.support.login.AdminToken;

class SignInLinksTest {
    @TempDir
    Path data;

    private NodeToken token;
    private SignInLinks links;
    private long nanos;

    @BeforeEach
    void open() {
        token = new NodeToken(data);
        links = new SignInLinks(token, () -> nanos);
    }

    @Test
    void aCodeWorksOnceWithinItsLifetime() {
        String early = links.issue();
        String late = links.issue();

        nanos = SignInLinks.LIFETIME.toNanos() - 1;
        assertThat(List.of(links.redeem(""), links.redeem(early), links.redeem(early)))
                .containsExactly(false, true, false);
        nanos++;
        assertThat(links.redeem(late)).isFalse();
    }

    @Test
    void theOldestCodeGivesWayToANewOne() {
        List<String> codes =
                Stream.generate(links::issue).limit(SignInLinks.MAX_LINKS + 1).toList();

        assertThat(codes.stream().filter(code -> !links.redeem(code))).containsExactly(codes.getFirst());
    }

    @Test
    void aNewTokenEndsTheCodes() throws IOException {
        String code = links.issue();

        Files.delete(data.resolve(AdminToken.FILE));
        token.refresh();

        assertThat(links.redeem(code)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "http://0.0.0.0:6060, http://127.0.0.1:6060",
        "https://[::]:6060, https://127.0.0.1:6060",
        "http://[::1]:6060, http://[::1]:6060",
        "http://10.0.0.0:6060, http://10.0.0.0:6060"
    })
    void aLinkHasAnAddressThatABrowserCanOpen(String server, String shown) {
        assertThat(new DashboardCommand(links, () -> Optional.of(server)).dashboard())
                .startsWith(shown + "/dashboard/#sign-in=");
    }
}
