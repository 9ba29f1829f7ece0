package org.rmqtt.acl.rule;

import com.electronwill.nightconfig.core.UnmodifiableConfig;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jetbrains.annotations.Nullable;

/**
 * A condition on a user name or client id.
 *
 * @param exact the names that match literally
 * @param patterns the prefixes and regular expressions
 */
public record Names(Set<String> exact, List<Predicate<String>> patterns) {
    /** Parses the value of a key. An {@link IllegalArgumentException} says why it is invalid. */
    static Names parse(String key, Object value) {
        List<?> items = value instanceof List<?> list ? list : List.of(value);
        if (items.isEmpty()) {
            throw new IllegalArgumentException(key + " is an empty list");
        }
        Set<String> exact = new HashSet<>();
        List<Predicate<String>> patterns = new ArrayList<>();
        for (Object item : items) {
            if (item instanceof String name) {
                if (name.contains("${") || name.equals("%u") || name.equals("%c")) {
                    throw new IllegalArgumentException(
                            key + " cannot contain a placeholder; write { eq = \"...\" } for a literal name");
                }
                exact.add(name);
                continue;
            }
            if (!(item instanceof UnmodifiableConfig table) || table.size() != 1) {
                throw invalid(key);
            }
            UnmodifiableConfig.Entry entry = table.entrySet().iterator().next();
            if (!(entry.<Object>getValue() instanceof String text)) {
                throw invalid(key);
            }
            if (text.isEmpty()) {
                throw new IllegalArgumentException(key + "." + entry.getKey() + " is empty");
            }
            switch (entry.getKey()) {
                case "eq" -> exact.add(text);
                case "prefix" -> patterns.add(name -> name.startsWith(text));
                case "re" -> patterns.add(regex(key, text));
                default ->
                    throw new IllegalArgumentException(
                            "unknown key " + key + "." + entry.getKey() + "; expected one of eq, prefix, re");
            }
        }
        return new Names(Set.copyOf(exact), List.copyOf(patterns));
    }

    private static IllegalArgumentException invalid(String key) {
        return new IllegalArgumentException(key + " must be a quoted string, { eq = \"...\" }, { prefix = \"...\" },"
                + " { re = \"...\" } or a list of these");
    }

    /** The expression is not anchored, as in EMQX. */
    private static Predicate<String> regex(String key, String expression) {
        try {
            Pattern pattern = Pattern.compile(expression);
            return name -> pattern.matcher(name).find();
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(key + ".re is not a valid RE2 expression: " + e.getDescription(), e);
        }
    }

    /** Whether only the {@link #exact} names match. */
    public boolean isExact() {
        return patterns.isEmpty();
    }

    /** A missing name matches nothing. */
    public boolean matches(@Nullable String name) {
        if (name == null) {
            return false;
        }
        for (int i = 0; i < patterns.size(); i++) {
            if (patterns.get(i).test(name)) {
                return true;
            }
        }
        return exact.contains(name);
    }
}
