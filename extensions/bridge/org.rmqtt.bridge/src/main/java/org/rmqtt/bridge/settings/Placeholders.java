package org.rmqtt.bridge.settings;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.rmqtt.api.mqtt.Topics;

/** A text with placeholders such as <code>${local.topic}</code>. What is put in is never read as a placeholder. Immutable. */
public final class Placeholders {
    /** The placeholders that an outgoing message fills. */
    static final String[] OF_MESSAGE = {"local.topic", "clientid", "username", "node", "level.N"};

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^}]*)}");

    /** One more than there are names. */
    private final String[] texts;

    private final List<String> names;

    /** Reads a text. */
    public Placeholders(String text) {
        texts = PLACEHOLDER.split(text, -1);
        names = PLACEHOLDER
                .matcher(text)
                .results()
                .map(found -> found.group(1).intern())
                .toList();
    }

    /** The placeholders in their order. */
    public List<String> names() {
        return names;
    }

    /** The text with a value for each. */
    public String fill(UnaryOperator<String> values) {
        if (names.isEmpty()) {
            return texts[0];
        }
        StringBuilder text = new StringBuilder(texts[0]);
        for (int i = 0; i < names.size(); i++) {
            text.append(values.apply(names.get(i))).append(texts[i + 1]);
        }
        return text.toString();
    }

    /** Returns true if a text has only these, and throws otherwise; {@code N} stands for a number and {@code NAME} for anything. */
    public static boolean check(String text, String... known) {
        String form = String.join("|", known)
                .replace(".", "\\.")
                .replace("NAME", ".+")
                .replace("N", "[1-9]\\d?");
        for (String name : new Placeholders(text).names) {
            if (!name.matches(form)) {
                throw new IllegalArgumentException(
                        "unknown placeholder ${" + name + "}; allowed: ${" + String.join("}, ${", known) + "}");
            }
        }
        return true;
    }

    /** As {@link #check}, for a text that must yield a topic name. */
    public static boolean checkTopic(String text, String... known) {
        if (check(text, known) && !Topics.isValidName(new Placeholders(text).fill(name -> "x"))) {
            throw new IllegalArgumentException("it must be a topic without wildcards");
        }
        return true;
    }
}
