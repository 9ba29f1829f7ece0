package org.rmqtt.launcher;

import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Declares the arguments of a command. */
final class CommandSpecs {
    private CommandSpecs() {}

    /** A value labelled {@code DIR} or {@code FILE} is a {@link Path}; any other is a string. */
    static void option(CommandSpec spec, String name, String label, String description) {
        spec.addOption(OptionSpec.builder(name)
                .type(label.matches("DIR|FILE") ? Path.class : String.class)
                .paramLabel(label)
                .description(description)
                .build());
    }

    static void flag(CommandSpec spec, String name, String description) {
        spec.addOption(OptionSpec.builder(name).description(description).build());
    }

    /** Adds the next positional parameter, which is required and is a string. */
    static void parameter(CommandSpec spec, String label, String description) {
        spec.addPositional(PositionalParamSpec.builder()
                .type(String.class)
                .index(Integer.toString(spec.positionalParameters().size()))
                .paramLabel(label)
                .required(true)
                .description(description)
                .build());
    }
}
