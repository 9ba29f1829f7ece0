package org.rmqtt.oidc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.util.JSONObjectUtils;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.login.LoginException;
import org.rmqtt.api.login.Operator;

class OperatorMapperTest {
    private int userInfoRequests;

    private static OidcSettings settings(String claim, List<String> operators) {
        return OidcSettings.of(
                Map.of(
                        "issuer", "https://127.0.0.1:1",
                        "client_id", "broker",
                        "client_secret", "secret",
                        "groups_claim", claim,
                        "groups.operate", operators.toArray(String[]::new),
                        "groups.administer", ""),
                name -> null);
    }

    private static Claims claims(String fields) throws ParseException {
        Map<String, Object> values = new HashMap<>(JSONObjectUtils.parse("{" + fields + "}"));
        values.put("sub", "7");
        return new Claims(values);
    }

    /** The name and the scope, or why the user is refused. */
    private String signIn(String claim, String idToken, String userInfo) throws ParseException {
        Claims more = claims(userInfo.equals("fails") ? "" : userInfo);
        try {
            Operator operator = new OperatorMapper(settings(claim, List.of("ops", "a@x", "null", " ")))
                    .map(claims(idToken), () -> {
                        userInfoRequests++;
                        if (userInfo.equals("fails")) {
                            throw new LoginException("it has failed");
                        }
                        return more;
                    });
            return operator.name() + ": " + operator.scope();
        } catch (LoginException e) {
            return String.valueOf(e.getMessage());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    groups              | "groups": "ops"                                  | 7: operate
                    groups              | "groups": ""                                     | is in no group of
                    groups              | "groups": ["", " ", null]                        | is in no group of
                    groups              | "groups": ["", "ops"]                            | 7: operate
                    https://x.io/roles  | "https://x.io/roles": ["ops"]                    | 7: operate
                    https://x.io/a.b    | "https://x.io/a": {"b": ["ops"]}                 | 7: operate
                    access.x.io.roles   | "access": {"x.io": {"roles": ["ops"]}}           | 7: operate
                    a.b.c               | "a.b": {"d": 1}, "a": {"b.c": "ops"}             | 7: operate
                    urn:zitadel:roles   | "urn:zitadel:roles": {"ops": {"20": "x.io"}}     | 7: operate
                    urn:zitadel:roles   | "urn:zitadel:roles": [{"ops": {"20": "x.io"}}]   | 7: operate
                    roles               | "roles": {"ops": false, "a@x": {}}               | is in no group of
                    roles               | "roles": {"guest": {"ops": "ops"}}               | is in no group of
                    email               | "email": "a@x", "email_verified": true           | a@x: operate
                    email               | "email": "a@x", "email_verified": "true"         | a@x: operate
                    email               | "email": "a@x", "email_verified": false          | email_verified is not true
                    email               | "email": "a@x"                                   | email_verified is not true
                    phone_number        | "phone_number": "ops"                            | phone_number_verified is not true
                    groups              | "groups": "ops", "email": "a@x"                  | a@x: operate
                    groups              | "groups": "ops", "email": "a@x", "email_verified": false | 7: operate
                    groups              | "hasgroups": true                                | group overage
                    roles               | "roles": "ops", "_claim_names": {"groups": "s"}  | 7: operate
                    roles               | "_claim_names": {"groups": "s"}                  | has no claim roles
                    """)
    void theIdTokenDecides(String claim, String idToken, String outcome) throws Exception {
        assertThat(signIn(claim, idToken, "")).contains(outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    groups | "groups": "ops", "email": "a@x"  | fails                                  | 0 | a@x: operate
                    groups | "groups": "guests"               | fails                                  | 0 | is in no group of
                    groups | "_claim_names": {"groups": "s"}  | fails                                  | 0 | group overage
                    groups | "groups": "ops"                  | fails                                  | 1 | 7: operate
                    groups | "groups": "ops"                  | "preferred_username": "ada"            | 1 | ada: operate
                    groups | "email": "a@x"                   | fails                                  | 1 | no claim groups, and it has failed
                    groups | "groups": null                   | "groups": "ops"                        | 1 | 7: operate
                    email  | "email": "a@x"                   | "email": "a@x", "email_verified": true | 1 | a@x: operate
                    email  | "email": "a@x"                   | "email": "b@x", "email_verified": true | 1 | is not true
                    email  | "email_verified": true           | "email": "a@x"                         | 1 | is not true
                    """)
    void userInfoAddsOnlyWhatIsMissing(String claim, String idToken, String userInfo, int requests, String outcome)
            throws Exception {
        assertThat(signIn(claim, idToken, userInfo)).contains(outcome);
        assertThat(userInfoRequests).isEqualTo(requests);
    }

    @Test
    void settingsWithOnlyEmptyGroupNamesAreRejected() {
        assertThatThrownBy(() -> settings("groups", List.of(""))).hasMessage(OidcSettings.NO_GROUPS);
    }
}
