package org.rmqtt.tools;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A command line whose syntax the launcher has validated. Options have their long names. */
record Arguments(Map<String, String> options, List<String> parameters) {
    static Arguments parse(List<String> words) {
        int separator = words.indexOf("--");
        Map<String, String> options = new HashMap<>();
        for (String word : words.subList(0, separator)) {
            String[] nameAndValue = word.split("=", 2);
            options.put(nameAndValue[0], nameAndValue[1]);
        }
        return new Arguments(options, words.subList(separator + 1, words.size()));
    }

    /** The items of a comma-separated value. */
    static List<String> list(String text) {
        return Stream.of(text.split(",", -1))
                .map(String::strip)
                .filter(each -> !each.isEmpty())
                .toList();
    }

    boolean has(String option) {
        return options.containsKey(option);
    }

    Optional<String> value(String option) {
        return Optional.ofNullable(options.get(option));
    }

    String value(String option, String absent) {
        return options.getOrDefault(option, absent);
    }
}
