package org.rmqtt.bridge.mqtt;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.Topics;

/**
 * A {@code topic} line of a bridge of mosquitto: {@code pattern [[[out | in | both] qos] local-prefix remote-prefix]}.
 *
 * @param pattern a topic filter, or empty if the prefixes are whole topics
 * @param isOut whether messages go out
 * @param isIn whether they come in
 * @param qos the highest QoS on the way; 2 if the line has none, so that messages keep theirs
 * @param localPrefix what topics begin with here
 * @param remotePrefix what they begin with there
 */
public record TopicLine(String pattern, boolean isOut, boolean isIn, QoS qos, String localPrefix, String remotePrefix) {

    /**
     * Reads a line, without the word {@code topic}.
     *
     * @throws IllegalArgumentException if it is none
     */
    public static TopicLine parse(String text) {
        List<String> words = new ArrayList<>(Pattern.compile("\"([^\"]*)\"|\\S+")
                .matcher(text)
                .results()
                .map(word -> word.group(1) == null ? word.group() : word.group(1))
                .toList());
        List<String> defaults = List.of("", "out", "2", "", "");
        words.addAll(defaults.subList(Math.min(words.size(), defaults.size()), defaults.size()));
        String way = words.get(1).toLowerCase(Locale.ROOT);
        if (words.size() > defaults.size()
                || !way.matches("out|in|both")
                || !words.get(2).matches("[012]")
                || Topics.hasWildcard(words.get(3) + words.get(4))
                || !Topics.isValidFilter(words.get(3) + words.get(0))
                || !Topics.isValidFilter(words.get(4) + words.get(0))
                || (words.get(3) + words.get(0)).startsWith("$share/")) {
            throw new IllegalArgumentException(
                    "'" + text + "' must be: filter [out, in or both [QoS [local prefix, remote prefix]]]");
        }
        return new TopicLine(
                words.get(0),
                !way.equals("in"),
                !way.equals("out"),
                QoS.of(Integer.parseInt(words.get(2))),
                words.get(3),
                words.get(4));
    }
}
