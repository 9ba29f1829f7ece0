package org.rmqtt.http.api.http;

import java.util.Arrays;
import java.util.Locale;

/** What a token may do; each includes those before it. */
public enum Scope {
    READ,
    OPERATE,
    ADMINISTER;

    public static Scope of(String word) {
        return Arrays.stream(values())
                .filter(scope -> scope.word().equals(word))
                .findFirst()
                .orElseThrow(() -> ApiException.bad("field scope must be read, operate or administer"));
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
