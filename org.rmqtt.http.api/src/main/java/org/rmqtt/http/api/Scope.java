package org.rmqtt.http.api;

import java.util.Arrays;
import java.util.Locale;

/** What a token may do; each includes those before it. */
enum Scope {
    READ,
    OPERATE,
    ADMINISTER;

    static Scope of(String word) {
        return Arrays.stream(values())
                .filter(scope -> scope.word().equals(word))
                .findFirst()
                .orElseThrow(() -> ApiException.bad("field scope must be read, operate or administer"));
    }

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
