package org.rmqtt.api.config;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * What a plug-in declares about its file besides the methods of its settings interface. The manifest header {@value #HEADER}
 * names that interface, so that the file is checked with line and cause whether the plug-in runs or not. {@link KeySchema} reads
 * the declaration.
 *
 * <pre>RMQTT-Keys: rmqtt-sys-topic=org.rmqtt.sys.topic.SysTopic$Config</pre>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface MoreKeys {
    /**
     * Names of plug-ins, each with an equals sign and its settings interface; separated by commas. With {@code
     * ;configuration=always} after the interface, a plug-in without a file gets an empty configuration, so that a component that
     * requires one can start. With {@code ;configuration=listed} it gets one only while {@code plugins.default_startups} lists it.
     */
    String HEADER = "RMQTT-Keys";

    /** What precedes each name in {@link #keys} and {@link NoEffect#names}, such as {@code rules.#.}. */
    String prefix() default "";

    /** Keys that the plug-in does not read through the interface, such as those of tables. */
    Key[] keys() default {};

    /** Keys whose names fit a regular expression; the first that fits counts. */
    Key[] families() default {};

    /** Keys of RMQTT that do nothing here. */
    NoEffect[] withoutEffect() default {};

    /** Other names that people use for keys. */
    Alias[] aliases() default {};

    /** Lists whose items are TOML arrays. */
    RuleList[] ruleLists() default {};

    /** Tables that enable something by being present. If one is empty in the file, the plug-in gets the defaults of its keys. */
    String[] switchTables() default {};

    /** Other settings interfaces whose declarations apply too, before those of this one. */
    Class<?>[] include() default {};

    /** Checks of the settings as a whole. */
    Class<? extends SettingsCheck>[] checks() default {};

    /**
     * Whether strings may contain <code>${env:NAME}</code>. The plug-in then gets its values as they are written, and reads them
     * with {@link KeySchema#read}. An empty value counts as not set. An invalid value is an error only where the plug-in is
     * started, because the variables may be missing elsewhere.
     */
    boolean expandsVariables() default false;

    /**
     * Sections of Markdown pages in the jar, such as {@code bridges.md#Kafka}, whose tables describe keys that have no description.
     * Such a table has the columns {@code key} and {@code description}.
     */
    String[] manual() default {};

    /** A key, or a family of them. */
    @Documented
    @Retention(RetentionPolicy.RUNTIME)
    @Target({})
    @interface Key {
        /**
         * The name; of a family the regular expression. In {@link MoreKeys#keys}, {@code #} stands for the index in a list of
         * tables, as in {@code rules.#.action}, and a final {@code .*} for any key below, as in {@code headers.*}.
         */
        String name();

        /** What a method for it would return. */
        Class<?> type() default String.class;

        /** Its form and range. */
        Takes takes() default @Takes;

        /** Its default, written as in a file; no element for none. */
        String[] absent() default {};

        /**
         * Whether each table of its list must set it. An empty string that its pattern or check rejects is {@link
         * Finding.Kind#UNUSABLE}. A table is exempt while its key {@code enable} is false.
         */
        boolean required() default false;

        /** What it does, for forms, {@code rmqttd check} and the reference. */
        String description() default "";
    }

    /**
     * A key of type {@code String[]} whose items are TOML arrays, such as access rules. The plug-in gets each item as a string in
     * TOML syntax. A {@link Finding} for an item has the key, a dot and the index as its path.
     */
    @Documented
    @Retention(RetentionPolicy.RUNTIME)
    @Target({})
    @interface RuleList {
        /** The key. */
        String name();

        /** What the error says after "must be" if the value is not a list. */
        String expected() default "a list";

        /**
         * The rules that apply while the key is not set. If there are any, the broker rejects an empty file, and an edit that
         * removes the key.
         */
        String[] builtIn() default {};

        /** What these errors say that the built-in rules do. */
        String risk() default "may not be what you want";
    }

    /** Keys that are known, and get a warning. */
    @Documented
    @Retention(RetentionPolicy.RUNTIME)
    @Target({})
    @interface NoEffect {
        /** Their names, written as in {@link Key#name}. */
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
