package org.rmqtt.api.config;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.function.Predicate;

/**
 * Says what a key of a settings interface takes, and when a change of it counts. Name and default are those of the method.
 * {@link Settings#as} reads by it.
 *
 * <pre>{@code
 * @Takes(value = Takes.Form.DURATION, from = "1s", to = "1d")
 * String publish__interval() default "1m";
 * }</pre>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Takes {
    /** How a text is to be read. */
    enum Form {
        /** As it is. */
        TEXT,
        /** As a duration {@link #from} and {@link #to}. */
        DURATION,
        /** As a size {@link #from} and {@link #to}. */
        SIZE,
        /** As a size {@link #from} and {@link #to}, or 0 for no limit. */
        SIZE_OR_ZERO,
        /** As a number and a period, such as {@code 1000,1s}. */
        RATE,
        /** As host and port. */
        ADDRESS,
        /** For a list: one text is a list of one, and is not split at its blanks. */
        CHOICES,
        /** As host and port, or as {@code unix:} and the path of a socket file. */
        SOCKET_ADDRESS
    }

    /** The form of a text; numbers and flags have none. */
    Form value() default Form.TEXT;

    /** The least value, written as in a file. */
    String from() default "";

    /** The greatest value; a number without one is a limit, and what is too large for it means no limit. */
    String to() default "";

    /** The words that are allowed; none for any text. */
    String[] words() default {};

    /** Makes the text, or each text of a list, a URL with one of these schemes. The empty scheme also allows a file name. */
    String[] schemes() default {};

    /** A regular expression that a string, or each string of a list, must match unless it is empty. */
    String pattern() default "";

    /**
     * Further conditions for a string, or each string of a list, unless it is empty. Each class has a constructor without
     * arguments, and runs under the rules of {@link SettingsCheck}. It may throw an {@link IllegalArgumentException} with its own
     * explanation.
     */
    Class<? extends Predicate<String>>[] check() default {};

    /** What the error says after "it must be" if {@link #pattern} or {@link #check} rejects a value. */
    String expected() default "valid";

    /** When a change counts, in the words of the configuration's manual: live, new connections, anew, start. */
    String change() default "live";
}
