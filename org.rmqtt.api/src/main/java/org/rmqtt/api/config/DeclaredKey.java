package org.rmqtt.api.config;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A key as a settings interface declares it, with a method or in {@link MoreKeys}.
 *
 * @param name the name in files and in Config Admin
 * @param type what it takes
 * @param absent its value if it is not set; null for none
 * @param change when a change of it counts; empty if nothing is said
 * @param isRequired whether each table of its list must set it
 * @param description that of {@link MoreKeys.Key}; empty for a method, whose description is in the Metatype
 * @param whyIgnored why it has no effect; null if it has one
 * @param check gets each non-empty string, and throws an {@link IllegalArgumentException} that says what is wrong with it
 */
public record DeclaredKey(
        String name,
        ValueType type,
        Object absent,
        String change,
        boolean isRequired,
        String description,
        String whyIgnored,
        Consumer<String> check) {
    private static final Consumer<String> NO_CHECK = text -> {};

    /** An optional key that accepts every value of its type. */
    public DeclaredKey(String name, ValueType type, Object absent, String change) {
        this(name, type, absent, change, false, "", null, NO_CHECK);
    }

    /** A key that is known but has no effect. */
    public static DeclaredKey ignored(String name, String why) {
        return new DeclaredKey(name, new ValueType.Text(), null, "", false, "", why, NO_CHECK);
    }

    /** All keys of a settings interface, by name. */
    public static List<DeclaredKey> of(Class<?> settings) {
        return Arrays.stream(settings.getDeclaredMethods())
                .filter(method -> !method.isSynthetic() && method.getDefaultValue() != null)
                .map(DeclaredKey::of)
                .sorted(Comparator.comparing(DeclaredKey::name))
                .toList();
    }

    /** One that is no method. */
    public static DeclaredKey of(MoreKeys.Key key) {
        ValueType type = type(key.type(), key.takes());
        String[] absent = key.absent();
        return new DeclaredKey(
                key.name(),
                type,
                absent.length == 0 ? null : type.convert(key.type().isArray() ? absent : absent[0]),
                key.takes().change(),
                key.required(),
                key.description(),
                null,
                check(key.takes()));
    }

    static DeclaredKey of(Method method) {
        Takes takes = method.getAnnotation(Takes.class);
        return new DeclaredKey(
                name(method.getName()),
                type(method.getReturnType(), takes),
                method.getDefaultValue(),
                takes == null ? "" : takes.change(),
                false,
                "",
                null,
                check(takes));
    }

    /** Whether it has an effect. */
    public boolean acts() {
        return whyIgnored == null;
    }

    /** Whether its value is a list of strings. */
    public boolean isList() {
        return switch (type) {
            case ValueType.Texts _, ValueType.Choices _ -> true;
            case ValueType.Url url -> url.isList();
            case ValueType.Text _,
                    ValueType.Flag _,
                    ValueType.Whole _,
                    ValueType.Limit _,
                    ValueType.Decimal _,
                    ValueType.Duration _,
                    ValueType.Size _,
                    ValueType.Rate _,
                    ValueType.Address _,
                    ValueType.SocketAddress _,
                    ValueType.OneOf _ -> false;
        };
    }

    /**
     * Converts a value by its type, and checks it.
     *
     * @throws IllegalArgumentException if it is invalid; the message says what is allowed
     */
    public Object convert(Object value) {
        if (type instanceof ValueType.Text && !(value instanceof String) && isCredential(value)) {
            throw new IllegalArgumentException("it must be a string; put it in quotes");
        }
        if (value instanceof String text && text.contains("${ENV:") && admitsItsHolder()) {
            throw new IllegalArgumentException("${ENV:NAME} is not expanded here, so the secret is guessable;"
                    + " set the key with an RMQTT_ environment variable");
        }
        Object converted = type.convert(value);
        for (String text : converted instanceof String[] list ? list : new String[] {converted.toString()}) {
            if (!text.isEmpty() || isList()) {
                check.accept(text);
            }
        }
        return converted;
    }

    /** Whether others may present this secret to the broker. The keys in the tables of bridges and links are expanded. */
    private boolean admitsItsHolder() {
        return name.equals("password") || (!name.contains(".") && (name.endsWith("secret") || name.endsWith("token")));
    }

    /**
     * Whether a value that is no string would become a guessable credential, such as {@code "true"}. A number may be a password, or the
     * credential of another server in a table, because somebody else has chosen those.
     */
    private boolean isCredential(Object value) {
        return value instanceof Number
                ? !name.contains(".") && (name.endsWith("secret") || name.endsWith("token"))
                : name.endsWith("password") || name.endsWith("secret") || name.endsWith("token");
    }

    /** The value in a component's property; null if it stands for the default. Some forms have a list for every key, and some files have none. */
    public Object written(Object property) {
        if (isList() && property instanceof String text && ListText.isList(text)) {
            return ListText.items(text);
        }
        Object value = !isList() && property instanceof Object[] array ? array.length == 0 ? null : array[0] : property;
        boolean isText = switch (type) {
            case ValueType.Text _, ValueType.Rate _ -> true;
            case ValueType.Url url -> !url.isList();
            case ValueType.Flag _,
                    ValueType.Whole _,
                    ValueType.Limit _,
                    ValueType.Decimal _,
                    ValueType.Duration _,
                    ValueType.Size _,
                    ValueType.Address _,
                    ValueType.SocketAddress _,
                    ValueType.OneOf _,
                    ValueType.Texts _,
                    ValueType.Choices _ -> false;
        };
        return value == null || !isText && value.toString().isBlank() ? null : value;
    }

    DeclaredKey named(String other) {
        return new DeclaredKey(other, type, absent, change, isRequired, description, whyIgnored, check);
    }

    private static Consumer<String> check(Takes takes) {
        if (takes == null || takes.pattern().isEmpty() && takes.check().length == 0) {
            return NO_CHECK;
        }
        List<Predicate<String>> conditions = new ArrayList<>();
        if (!takes.pattern().isEmpty()) {
            conditions.add(Pattern.compile(takes.pattern()).asMatchPredicate());
        }
        for (Class<? extends Predicate<String>> condition : takes.check()) {
            conditions.add(create(condition));
        }
        return text -> {
            boolean isValid;
            try {
                isValid = conditions.stream().allMatch(condition -> condition.test(text));
            } catch (IllegalArgumentException e) {
                throw e;
            } catch (RuntimeException | LinkageError e) {
                throw new IllegalArgumentException("its check failed: " + e, e);
            }
            if (!isValid) {
                throw new IllegalArgumentException("it must be " + takes.expected());
            }
        };
    }

    /** An instance of a class that a declaration names; it need not be public. */
    static <T> T create(Class<T> type) {
        try {
            Constructor<T> constructor = type.getDeclaredConstructor();
            constructor.setAccessible(true);
            return constructor.newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("failed to instantiate " + type.getName() + ": " + e, e);
        }
    }

    /** As in component property types: two underscores are one, one is a dot, and one between dollars a hyphen. */
    static String name(String method) {
        return method.replace("$_$", "-").replace("__", "\0").replace('_', '.').replace('\0', '_');
    }

    private static ValueType type(Class<?> type, Takes takes) {
        if (type == boolean.class) {
            return new ValueType.Flag();
        }
        if (takes != null && takes.schemes().length > 0) {
            return new ValueType.Url(List.of(takes.schemes()), type == String[].class);
        }
        if (type == String[].class) {
            boolean keepsBlanks = takes != null && takes.value() == Takes.Form.CHOICES;
            return keepsBlanks ? new ValueType.Choices() : new ValueType.Texts();
        }
        if (type == int.class) {
            return whole(takes == null ? "" : takes.from(), takes == null ? "" : takes.to());
        }
        if (type == double.class) {
            return takes == null
                    ? new ValueType.Decimal(-Double.MAX_VALUE, Double.MAX_VALUE)
                    : new ValueType.Decimal(Double.parseDouble(takes.from()), Double.parseDouble(takes.to()));
        }
        if (type != String.class) {
            throw new IllegalArgumentException("a key must be of type String, String[], int, double or boolean");
        }
        return takes == null ? new ValueType.Text() : text(takes);
    }

    private static ValueType whole(String from, String to) {
        int least = from.isEmpty() ? Integer.MIN_VALUE : Integer.parseInt(from);
        return to.isEmpty() ? new ValueType.Limit(least) : new ValueType.Whole(least, Integer.parseInt(to));
    }

    private static ValueType text(Takes takes) {
        if (takes.words().length > 0) {
            return new ValueType.OneOf(takes.words());
        }
        return switch (takes.value()) {
            case TEXT, CHOICES -> new ValueType.Text();
            case DURATION -> new ValueType.Duration(takes.from(), takes.to());
            case SIZE -> new ValueType.Size(takes.from(), takes.to(), false);
            case SIZE_OR_ZERO -> new ValueType.Size(takes.from(), takes.to(), true);
            case RATE -> new ValueType.Rate();
            case ADDRESS -> new ValueType.Address();
            case SOCKET_ADDRESS -> new ValueType.SocketAddress();
        };
    }
}
