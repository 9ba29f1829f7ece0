package org.rmqtt.http.api;

/**
 * What is wrong at one moment.
 *
 * @param key what has the same at the next look is the same alarm
 */
record Finding(String key, String kind, String subject, String text) {
    Finding(String kind, String subject, String text) {
        this(kind + " " + subject, kind, subject, text);
    }
}
