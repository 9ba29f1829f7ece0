package org.rmqtt.http.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PayloadsTest {
    private static final Map<String, String> SCHEMAS = OpenApiSchemas.read("schemas.properties");

    /** Adds a type and all that it refers to. */
    private static void collect(String definition, Set<String> types) {
        for (String word : definition.split("\\W+", -1)) {
            if (SCHEMAS.containsKey(word) && types.add(word)) {
                collect(SCHEMAS.get(word), types);
            }
        }
    }

    @Test
    void theScopeReadGetsNoBinaryDataThatTheFilterDoesNotKnow() {
        Set<String> types = new HashSet<>();
        OpenApiSchemas.read("operations.properties").forEach((name, line) -> {
            String[] words = line.split("\\s+", -1);
            if (Scope.of(words[0]).compareTo(Payloads.SCOPE) < 0) {
                assertThat(words[2]).as(name).isNotEqualTo("zip");
                collect(words[2], types);
            }
        });
        Set<String> binary = new TreeSet<>();
        for (String type : types) {
            for (String field : SCHEMAS.get(type).split("\\s+", -1)) {
                if (field.contains("base64") && !field.startsWith("payload?:")) {
                    binary.add(type + " " + field);
                }
            }
        }

        assertThat(binary).as("name it payload, or require the scope operate").containsExactly("Will message?:base64");
    }

    @Test
    void onlyPayloadsAreRemovedAtAnyDepth() {
        String text =
                "[{'will':{'payload':'eA==','message':'eA==','qos':1}},{'message':{'payload':'','n':9007199254740993,'from':null}}]";

        Reply reply = Payloads.without(new Reply(200, "application/json", text.replace('\'', '"')));

        assertThat(reply.text().replace('"', '\''))
                .isEqualTo("[{'will':{'qos':1}},{'message':{'n':9007199254740993,'from':null}}]");
    }
}
