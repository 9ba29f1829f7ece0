package org.rmqtt.auth.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;

class RequestFormTest {
    @ParameterizedTest
    @CsvSource({
        "http://u:secret@auth_service:9090/login?key=secret, http://auth_service:9090/login",
        "HTTPS://Auth.Example./, https://Auth.Example./",
        "'http://[::1]/a#b', 'http://[::1]/a'"
    })
    void acceptsEveryHostAndShowsNoSecret(String url, String shown) {
        assertThat(new RequestForm("http_auth_req", url, "post", Map.of())).hasToString(shown);
    }

    @ParameterizedTest
    @CsvSource({"http_auth_req, ada", "http_acl_req, ''"})
    void onlyTheAuthenticationRequestGetsAnUnverifiedName(String table, String sent) {
        ClientInfo client = AnswerTest.CLIENT.with(new AuthDecision.Allow(false).withUnverifiedUsername());
        RequestForm form = new RequestForm(table, "http://auth/", "get", Map.of(table + ".params.v", "%u;%N;%C"));

        assertThat(form.about(client, Map.of()).uri().getQuery()).isEqualTo("v=" + sent + ";test/tcp;");
    }

    @Test
    void theSettingsRejectAUrlThatCouldNotBeUsed() {
        assertThatThrownBy(() ->
                        new Settings("pid").as(HttpConfig.class, Map.of("http_auth_req.url", "http://u:secret@a b/")))
                .hasMessageContaining("http_auth_req.url")
                .hasMessageNotContaining("secret");
    }
}
