package org.rmqtt.http.api.http;

import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Rejects an {@code http_bearer_token} that can be guessed, or that no header can match. */
public final class MainTokenCheck implements Predicate<String> {
    private static final int MIN_CHARS = 16;
    private static final Pattern PLACEHOLDER =
            Pattern.compile("changeme|changethis|replaceme|placeholder|your(api|bearer|secret)?token");

    /** What is wrong with a token, without quoting it. */
    public static Optional<String> problem(String token) {
        if (token.contains("${ENV:")) {
            return Optional.of("${ENV:NAME} is not expanded here, so the token is guessable");
        } else if (!token.equals(token.strip())) {
            return Optional.of("it must not be blank, or begin or end with whitespace");
        } else if (PLACEHOLDER
                .matcher(token.toLowerCase(Locale.ROOT).replaceAll("[-_. ]", ""))
                .find()) {
            return Optional.of("it is a placeholder");
        } else if (token.codePointCount(0, token.length()) < MIN_CHARS) {
            return Optional.of("it must have at least " + MIN_CHARS + " characters");
        }
        return Optional.empty();
    }

    @Override
    public boolean test(String token) {
        Optional<String> problem = problem(token);
        if (problem.isPresent()) {
            throw new IllegalArgumentException(problem.get() + "; generate a token with: openssl rand -hex 24");
        }
        return true;
    }
}
