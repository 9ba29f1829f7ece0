package org.rmqtt.api.config;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The keys of a plug-in's file that are no methods of its settings interface. The manifest header {@value #HEADER} of a bundle of
 * the broker names that interface, so that the file is checked with line and cause whether the plug-in runs or not.
 *
 * <pre>RMQTT-Keys: rmqtt-sys-topic=org.rmqtt.sys.topic.SysTopic$Config</pre>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface MoreKeys {
    /** Names of plug-ins, each with an equals sign and its settings interface; separated by commas. */
    String HEADER = "RMQTT-Keys";

    /** Single keys that the plug-in does not read through the interface. */
    Key[] keys() default {};

    /** Keys whose names fit a regular expression, such as those of tables in a list; the first that fits counts. */
    Key[] families() default {};

    /** Keys of RMQTT that do nothing here. */
    NoEffect[] withoutEffect() default {};

    /** Other names that people use for keys. */
    Alias[] aliases() default {};

    /** A key, or a family of them. */
    @Documented
    @Retention(RetentionPolicy.RUNTIME)
    @Target({})
    @interface Key {
        /** The name; of a family the regular expression. */
        String name();

        /** What a method for it would return. */
        Class<?> type() default String.class;

        /** Its form and range. */
        Takes takes() default @Takes;
    }

    /** Keys that are known, and get a warning. */
    @Documented
    @Retention(RetentionPolicy.RUNTIME)
    @Target({})
    @interface NoEffect {
        /** Their names. */
        String[] names() default {};

        /** Regular expressions for further names. */
        String[] families() default {};

        /** What the warning says behind "has no effect". */
        String why();
    }

    /** Another name of a key. */
    @Documented
    @Retention(RetentionPolicy.RUNTIME)
    @Target({})
    @interface Alias {
        /** The other name. */
        String name();

        /** The key. */
        String of();
    }
}
