package org.rmqtt.support.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * A command of {@code rmqttd link}, on its way from the launcher to a running node's shell or to the tool for a stopped node.
 *
 * <p>The answer has a line for each sentence, warning or error, and then an empty line and the site's file if there is one.
 *
 * @param verb {@code add}, {@code join} or {@code remove}
 * @param options each as {@code name=value}; a name may be repeated
 */
public record LinkCommand(String verb, List<String> options) {
    /** Begins a line of the answer. */
    public static final String WARNING = "warning: ";

    /** Begins the answer to a request that was refused. */
    public static final String ERROR = "error: ";

    /** Reads the result of {@link #encode}. */
    public static LinkCommand decode(List<String> words) {
        return new LinkCommand(
                words.get(0),
                words.stream()
                        .skip(2)
                        .map(word -> new String(Base64.getUrlDecoder().decode(word), UTF_8))
                        .toList());
    }

    /** Words that Gogo does not interpret: the verb, a label for the audit log, and the options. */
    public List<String> encode() {
        String label = value("name").replaceAll("[^\\w.-]", "_");
        List<String> words = new ArrayList<>(List.of(verb, label.isEmpty() ? "-" : label));
        options.forEach(
                option -> words.add(Base64.getUrlEncoder().withoutPadding().encodeToString(option.getBytes(UTF_8))));
        return words;
    }

    /** All values of an option. */
    public List<String> values(String name) {
        return options.stream()
                .filter(option -> option.startsWith(name + "="))
                .map(option -> option.substring(name.length() + 1))
                .toList();
    }

    /** The value of an option; empty if it is absent. */
    public String value(String name) {
        return String.join("", values(name));
    }

    @Override
    public String toString() {
        return "link " + verb;
    }
}
