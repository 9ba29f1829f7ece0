package org.rmqtt.auth.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpHeaders;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.ClientLimits;
import org.rmqtt.api.security.Grant;
import org.rmqtt.api.security.Verdict;

class AnswerTest {
    private static final HttpConfig DEFAULTS = new Settings("pid").as(HttpConfig.class, Map.of());
    private static final InetSocketAddress ADDRESS = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    static final ClientInfo CLIENT = new ClientInfo(
            "pump",
            "ada",
            MqttVersion.V5,
            false,
            new ConnectionInfo("tcp.test", ADDRESS, ADDRESS, null, ConnectionPolicy.DEFAULT));

    private static Answer answer(int status, String json, String superuserHeader) {
        Map<String, List<String>> headers = Map.of(
                "Content-Type",
                List.of("application/json"),
                "X-Superuser",
                superuserHeader == null ? List.of() : List.of(superuserHeader));
        return Answer.of(
                status,
                HttpHeaders.of(headers, (_, _) -> true),
                json.replace('\'', '"').getBytes(UTF_8));
    }

    private static AuthDecision allowWith(String members) {
        return answer(200, "{'result': 'allow', " + members + "}", null).decision(CLIENT, DEFAULTS, true);
    }

    private static Grant grant(String members) {
        return ((AuthDecision.Allow) allowWith(members)).grant();
    }

    @ParameterizedTest
    @ValueSource(ints = {401, 403, 404})
    void aRefusingStatusDeniesWhateverTheBodySays(int status) {
        Answer answer = answer(status, "'allow'", "true");

        assertThat(answer.decision(CLIENT, DEFAULTS, true)).isInstanceOf(AuthDecision.Deny.class);
        assertThat(((Verdict.Known) answer.verdict(false)).allowed()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 204, 302, 400, 405, 414})
    void anyOtherResponseWithoutADecisionIsAnError(int status) {
        assertThatIllegalArgumentException().isThrownBy(() -> answer(status, "", null));
    }

    @Test
    void anIgnoredNameIsNotAdmittedAnonymously() {
        assertThat(answer(200, "'ignore'", null).decision(CLIENT, DEFAULTS, true))
                .isEqualTo(new AuthDecision.Unknown(AuthDecision.BAD_CREDENTIALS));
    }

    @Test
    void theServiceVouchesOnlyForANameThatItHasSeen() {
        Answer answer = answer(200, "'allow'", null);

        assertThat(CLIENT.with((AuthDecision.Allow) answer.decision(CLIENT, DEFAULTS, true))
                        .verifiedUsername())
                .isEqualTo("ada");
        assertThat(CLIENT.with((AuthDecision.Allow) answer.decision(CLIENT, DEFAULTS, false))
                        .verifiedUsername())
                .isNull();
    }

    @Test
    void numbersKeepTheirText() {
        Grant grant = grant("'attributes': {'site': 42, 'id': 9007199254740993, 'firmware': 1.10},"
                + " 'client_attrs': {'units': [1, 2]}, 'mqtt_limits': {'max_inflight': 4.0}");

        assertThat(grant.attributes()).isEqualTo(Map.of("site", "42", "id", "9007199254740993", "firmware", "1.10"));
        assertThat(grant.values("units")).containsExactly("1", "2");
        assertThat(grant.limits()).isEqualTo(ClientLimits.NONE.withMaxInflight(4));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'is_superuser': true | | true
            'superuser': true | | true
            'other': 1 | TRUE | true
            'other': 1 | | false
            'other': 1 | "" | false
            'other': 1 | None | false
            'superuser': 'false' | true | false
            'superuser': true, 'is_superuser': false | | false
            """)
    void onlyAClearYesMakesASuperuser(String members, String header, boolean expected) {
        assertThat(answer(200, "{'result': 'allow', " + members + "}", header).superuser())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"'attributes': 'guest'", "'client_attrs': ['guest']", "'acl': true"})
    void aMemberOfTheWrongTypeIsInvalid(String member) {
        assertThatIllegalArgumentException().isThrownBy(() -> allowWith(member));
    }

    @Test
    void theExpiryAppliesByDefault() {
        assertThat(allowWith("'expire_at': 1")).isInstanceOf(AuthDecision.Deny.class);
        assertThat(grant("'expire_at': 99999999999").endMillis()).isEqualTo(99_999_999_999_000L);
    }
}
