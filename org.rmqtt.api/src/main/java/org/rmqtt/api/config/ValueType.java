package org.rmqtt.api.config;

import java.lang.reflect.Array;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.osgi.annotation.versioning.ProviderType;
import org.rmqtt.api.http.HttpCalls;

/**
 * What a key takes: turns a value as somebody has written it, in a file, a variable, a form or JSON, into the property that
 * components get.
 */
@ProviderType
public sealed interface ValueType {
    /**
     * Converts a value.
     *
     * @throws IllegalArgumentException if it is not one; the message says what is allowed
     */
    Object convert(Object value);

    /** What is allowed, such as {@code an integer from 1 to 64}. */
    String allowed();

    /** What to throw for another value. */
    private static IllegalArgumentException refused(ValueType type, Exception cause) {
        return new IllegalArgumentException("it must be " + type.allowed(), cause);
    }

    /** Anything, as text. */
    record Text() implements ValueType {
        @Override
        public Object convert(Object value) {
            return value.toString();
        }

        @Override
        public String allowed() {
            return "a string";
        }
    }

    /** {@code true} or {@code false}; also {@code yes}, {@code on} and {@code 1}, {@code no}, {@code off} and {@code 0}. */
    record Flag() implements ValueType {
        @Override
        public Object convert(Object value) {
            return parse(value).orElseThrow(() -> refused(this, null));
        }

        private static Optional<Boolean> parse(Object value) {
            return switch (value.toString().strip().toLowerCase(Locale.ROOT)) {
                case "true", "yes", "on", "1" -> Optional.of(true);
                case "false", "no", "off", "0" -> Optional.of(false);
                default -> Optional.empty();
            };
        }

        @Override
        public String allowed() {
            return "true or false";
        }
    }

    private static long whole(ValueType type, Object value) {
        try {
            return ConfigValues.parseWhole(value.toString());
        } catch (IllegalArgumentException e) {
            throw refused(type, e);
        }
    }

    /** A whole number from one to another, both included. */
    record Whole(int min, int max) implements ValueType {
        @Override
        public Object convert(Object value) {
            long number = whole(this, value);
            if (number < min || number > max) {
                throw refused(this, null);
            }
            return (int) number;
        }

        @Override
        public String allowed() {
            return "an integer from " + min + " to " + max;
        }
    }

    /** The most of something; whoever writes more than there can be wants no limit, and gets {@link Integer#MAX_VALUE}. */
    record Limit(int min) implements ValueType {
        @Override
        public Object convert(Object value) {
            long number = whole(this, value);
            if (number < min) {
                throw refused(this, null);
            }
            return (int) Math.min(number, Integer.MAX_VALUE);
        }

        @Override
        public String allowed() {
            return "an integer of at least " + min;
        }
    }

    /** A number from one to another, both included. */
    record Decimal(double min, double max) implements ValueType {
        @Override
        public Object convert(Object value) {
            double number;
            try {
                number = Double.parseDouble(value.toString());
            } catch (NumberFormatException e) {
                throw refused(this, e);
            }
            if (!(number >= min && number <= max)) {
                throw refused(this, null);
            }
            return number;
        }

        @Override
        public String allowed() {
            return "a number from " + min + " to " + max;
        }
    }

    /** A {@linkplain ConfigValues#parseDuration duration}, from a shortest to a longest one. */
    record Duration(String min, String max) implements ValueType {
        @Override
        public Object convert(Object value) {
            java.time.Duration duration;
            try {
                duration = ConfigValues.parseDuration(value.toString());
            } catch (IllegalArgumentException e) {
                throw refused(this, e);
            }
            if (duration.compareTo(ConfigValues.parseDuration(min)) < 0
                    || duration.compareTo(ConfigValues.parseDuration(max)) > 0) {
                throw new IllegalArgumentException("it must be from " + min + " to " + max);
            }
            return value.toString();
        }

        @Override
        public String allowed() {
            return "a duration from " + min + " to " + max + ", with a unit, such as 30s";
        }
    }

    /**
     * A {@linkplain ConfigValues#parseSize size}, from a smallest to a largest one.
     *
     * @param orZero whether 0 is allowed too, for no limit
     */
    record Size(String min, String max, boolean orZero) implements ValueType {
        @Override
        public Object convert(Object value) {
            long size;
            try {
                size = ConfigValues.parseSize(value.toString());
            } catch (IllegalArgumentException e) {
                throw refused(this, e);
            }
            boolean inside = size >= ConfigValues.parseSize(min) && size <= ConfigValues.parseSize(max);
            if (!inside && !(orZero && size == 0)) {
                throw new IllegalArgumentException("it must be " + range());
            }
            return value.toString();
        }

        @Override
        public String allowed() {
            return "a size " + range() + ", such as 1MB";
        }

        private String range() {
            return "from " + min + " to " + max + (orZero ? ", or 0 for no limit" : "");
        }
    }

    /** A number of messages and a period, such as {@code 1000,1s}; an empty text for no limit. */
    record Rate() implements ValueType {
        @Override
        public Object convert(Object value) {
            String text = value.toString().strip();
            try {
                if (!text.isEmpty()) {
                    ConfigValues.parseRate(text);
                }
            } catch (IllegalArgumentException e) {
                throw refused(this, e);
            }
            return text;
        }

        @Override
        public String allowed() {
            return "a number of messages and a period from 1ms to 1d, such as 1000,1s";
        }
    }

    /** An address such as {@code 0.0.0.0:1883}. */
    record Address() implements ValueType {
        private static final Pattern FORM =
                Pattern.compile("(?:\\[[0-9a-fA-F:.]+(?:%[\\w.-]+)?]|[^:\\[\\]]+):(\\d{1,5})");

        @Override
        public Object convert(Object value) {
            String text = value.toString().strip();
            var form = FORM.matcher(text);
            if (!form.matches() || Integer.parseInt(form.group(1)) > 65_535) {
                throw refused(this, null);
            }
            return text;
        }

        @Override
        public String allowed() {
            return "an address with a port from 0 to 65535, such as 0.0.0.0:1883";
        }
    }

    /** An {@link Address}, or {@code unix:} and the path of a Unix socket. */
    record SocketAddress() implements ValueType {
        private static final Pattern UNIX = Pattern.compile("unix:(?!\\d+$)(\\P{Cntrl}+)");

        /** The path in the address of a Unix socket. {@code unix:1883} is a host with a port. */
        public static Optional<String> unixPath(String address) {
            var form = UNIX.matcher(address);
            return form.matches() ? Optional.of(form.group(1)) : Optional.empty();
        }

        @Override
        public Object convert(Object value) {
            String text = value.toString().strip();
            return unixPath(text).isPresent() ? text : new Address().convert(text);
        }

        @Override
        public String allowed() {
            return new Address().allowed();
        }
    }

    /**
     * A URL, or a list of URLs. An empty text stands for none.
     *
     * @param schemes the allowed schemes; the empty one allows a file name
     */
    record Url(List<String> schemes, boolean isList) implements ValueType {
        private static final Pattern SERVER = Pattern.compile(
                "(?:.*@)?(?:\\[[0-9A-Fa-f:.]+(?:%[\\w.-]+)?]|[^\\[\\]:/?#@\\s]+)(?::(\\d{1,5}))?(?:/\\d{0,6})?");

        @Override
        public Object convert(Object value) {
            if (!isList) {
                return check(value.toString());
            }
            return Arrays.stream((String[]) new Texts().convert(value))
                    .map(this::check)
                    .toArray(String[]::new);
        }

        private String check(String text) {
            String[] parts = text.strip().split(":(?=/)", 2);
            String scheme = parts.length < 2 || parts[0].length() < 2 ? "" : parts[0].toLowerCase(Locale.ROOT);
            if (text.isBlank() && !isList) {
                return "";
            } else if (!schemes.contains(scheme)) {
                throw refused(this, null);
            } else if (scheme.startsWith("http")) {
                HttpCalls.url(text);
            } else if (!scheme.isEmpty() && !(scheme.equals("file") ? isFile(text) : isServer(parts[1]))) {
                throw refused(this, null);
            }
            return text;
        }

        private static boolean isFile(String url) {
            try {
                return ConfigValues.filePath(url).getNameCount() > 0;
            } catch (IllegalArgumentException e) {
                return false;
            }
        }

        private static boolean isServer(String rest) {
            Matcher server = SERVER.matcher(rest.replaceFirst("^//", ""));
            int port = server.matches() ? Integer.parseInt(Objects.requireNonNullElse(server.group(1), "1")) : 0;
            return rest.startsWith("//") && port > 0 && port <= 65_535;
        }

        @Override
        public String allowed() {
            return (isList ? "a list of URLs" : "a URL") + " such as "
                    + schemes.stream()
                            .map(scheme -> scheme.isEmpty()
                                    ? "a file name"
                                    : scheme.equals("file") ? "file:///path" : scheme + "://host:port")
                            .collect(Collectors.joining(" or "));
        }
    }

    /**
     * One of some words, whatever the case of its letters, with underscores, hyphens or nothing between its parts. Words that include
     * {@code true} and {@code false} extend a {@link Flag}: these two have its spellings, and become a {@link Boolean}.
     */
    record OneOf(List<String> words) implements ValueType {
        /** The words as they are written in documents. */
        public OneOf(String... words) {
            this(List.of(words));
        }

        @Override
        public Object convert(Object value) {
            String wanted = plain(value.toString());
            Optional<Boolean> flag =
                    words.contains("true") && words.contains("false") ? Flag.parse(value) : Optional.empty();
            return flag.isPresent()
                    ? flag.get()
                    : words.stream()
                            .filter(word -> plain(word).equals(wanted))
                            .findFirst()
                            .orElseThrow(() -> refused(this, null));
        }

        private static String plain(String word) {
            return word.strip().toLowerCase(Locale.ROOT).replaceAll("[_-]", "");
        }

        @Override
        public String allowed() {
            return "one of " + String.join(", ", words);
        }
    }

    /** A list of texts; in one text they are separated by blanks. */
    record Texts() implements ValueType {
        @Override
        public Object convert(Object value) {
            if (value instanceof Collection<?> list) {
                return list.stream().map(String::valueOf).toArray(String[]::new);
            }
            if (value.getClass().isArray()) {
                return IntStream.range(0, Array.getLength(value))
                        .mapToObj(i -> String.valueOf(Array.get(value, i)))
                        .toArray(String[]::new);
            }
            String text = value.toString().strip();
            return text.isEmpty() ? new String[0] : text.split("\\s+");
        }

        @Override
        public String allowed() {
            return "a list of strings";
        }
    }

    /** One text, blanks and all, or a list of texts. */
    record Choices() implements ValueType {
        @Override
        public String[] convert(Object value) {
            return (String[]) new Texts().convert(value instanceof String ? List.of(value) : value);
        }

        @Override
        public String allowed() {
            return "a string or a list of strings";
        }
    }
}
