package org.rmqtt.http.api.login;

import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The cookies of the sign-in. Over HTTPS their names have the prefix {@code __Host-}, so that no other host can set them. */
enum Cookies {
    /** The secret of a login. */
    LOGIN("rmqtt_login", "Strict"),
    /** Proves that this browser has known the password of an account. */
    DEVICE("rmqtt_device", "Strict"),
    /** A single sign-on in progress. It is sent when the provider's site redirects back. */
    ATTEMPT("rmqtt_sso", "Lax");

    private final String plainName;
    private final String sameSite;

    Cookies(String plainName, String sameSite) {
        this.plainName = plainName;
        this.sameSite = sameSite;
    }

    Optional<String> read(UnaryOperator<String> headers) {
        return read(headers, true).or(() -> read(headers, false));
    }

    Optional<String> read(UnaryOperator<String> headers, boolean isSecure) {
        String prefix = name(isSecure) + "=";
        return Arrays.stream(Objects.toString(headers.apply("Cookie"), "").split(";"))
                .map(String::strip)
                .filter(cookie -> cookie.startsWith(prefix))
                .map(cookie -> cookie.substring(prefix.length()))
                .findFirst();
    }

    /** The value of a {@code Set-Cookie} header. A lifetime of zero deletes the cookie. */
    String header(String value, Duration lifetime, boolean isSecure) {
        return name(isSecure) + "=" + value + "; Max-Age=" + lifetime.toSeconds() + "; Path=/; HttpOnly; SameSite="
                + sameSite + (isSecure ? "; Secure" : "");
    }

    private String name(boolean isSecure) {
        return isSecure ? "__Host-" + plainName : plainName;
    }
}
