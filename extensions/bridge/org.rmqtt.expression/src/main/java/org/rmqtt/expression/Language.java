package org.rmqtt.expression;

import dev.cel.bundle.Cel;
import dev.cel.bundle.CelBuilder;
import dev.cel.bundle.CelFactory;
import dev.cel.checker.CelStandardDeclarations;
import dev.cel.common.CelFunctionDecl;
import dev.cel.common.CelOptions;
import dev.cel.common.CelOverloadDecl;
import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import dev.cel.extensions.CelExtensions;
import dev.cel.parser.CelMacro;
import dev.cel.parser.CelMacroExpander;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelFunctionBinding;
import dev.cel.runtime.CelStandardFunctions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** The CEL environment: variables, functions and limits. */
final class Language {
    static final Cel CEL = create();

    private Language() {}

    private static Cel create() {
        CelOptions options = CelOptions.current()
                .enableHeterogeneousNumericComparisons(true)
                .maxExpressionCodePointSize(4096)
                .comprehensionMaxIterations(10_000)
                .maxRegexProgramSize(256)
                .build();
        CelBuilder cel = CelFactory.plannerCelBuilder()
                .setOptions(options)
                .setStandardMacros(CelStandardMacro.STANDARD_MACROS)
                // the name of the type gives way to the variable
                .setStandardDeclarations(CelStandardDeclarations.newBuilder()
                        .excludeIdentifiers(CelStandardDeclarations.StandardIdentifier.BYTES)
                        .build())
                .addCompilerLibraries(
                        CelExtensions.optional(),
                        CelExtensions.strings(),
                        CelExtensions.math(),
                        CelExtensions.encoders(options))
                .addRuntimeLibraries(CelExtensions.optional(), CelExtensions.math(), CelExtensions.encoders(options))
                .addVar("topic", SimpleType.STRING)
                .addVar("levels", ListType.create(SimpleType.STRING))
                .addVar("payload", SimpleType.DYN)
                .addVar("text", SimpleType.STRING)
                .addVar("bytes", SimpleType.BYTES)
                .addVar("clientid", SimpleType.STRING)
                .addVar("username", SimpleType.STRING)
                .addVar("qos", SimpleType.INT)
                .addVar("retain", SimpleType.BOOL)
                .addVar("timestamp", SimpleType.TIMESTAMP)
                .addVar("properties", MapType.create(SimpleType.STRING, SimpleType.STRING))
                .addVar(Variables.ITEM, SimpleType.DYN)
                .addVar(Variables.KEY, SimpleType.DYN);
        time(cel);
        Overrides.addTo(cel);
        mixed(cel, "_+_", "add", (a, b) -> a + b);
        mixed(cel, "_-_", "subtract", (a, b) -> a - b);
        mixed(cel, "_*_", "multiply", (a, b) -> a * b);
        mixed(cel, "_/_", "divide", (a, b) -> a / b);
        modulo(cel);
        // the library's comparisons of a double with an integer rank NaN above every number
        cel.setStandardFunctions(CelStandardFunctions.newBuilder()
                .filterFunctions((function, overload) ->
                        !overload.toString().matches("(LESS|GREATER)(_EQUALS)?_(DOUBLE_INT64|INT64_DOUBLE)")
                                && !Overrides.replaces(overload.toString()))
                .build());
        bind(cel, "_<_", "less", (a, b) -> a < b);
        bind(cel, "_<=_", "less_equals", (a, b) -> a <= b);
        bind(cel, "_>_", "greater", (a, b) -> a > b);
        bind(cel, "_>=_", "greater_equals", (a, b) -> a >= b);
        return cel.build();
    }

    /** {@code time(value)} and {@code time(value, zone)} expand to a call that also has the entry's zone and the time of receipt. */
    private static void time(CelBuilder cel) {
        CelMacroExpander expander = (factory, target, arguments) -> Optional.of(factory.newGlobalCall(
                "time",
                arguments.get(0),
                arguments.size() == 2 ? arguments.get(1) : factory.newIdentifier(Variables.ZONE),
                factory.newIdentifier(Variables.RECEIVED)));
        cel.addVar(Variables.ZONE, SimpleType.STRING)
                .addVar(Variables.RECEIVED, SimpleType.TIMESTAMP)
                .addMacros(CelMacro.newGlobalMacro("time", 1, expander), CelMacro.newGlobalMacro("time", 2, expander))
                .addFunctionDeclarations(CelFunctionDecl.newFunctionDeclaration(
                        "time",
                        CelOverloadDecl.newGlobalOverload(
                                "time", SimpleType.TIMESTAMP, SimpleType.DYN, SimpleType.STRING, SimpleType.TIMESTAMP)))
                .addFunctionBindings(CelFunctionBinding.from(
                        "time",
                        List.of(Object.class, String.class, Instant.class),
                        arguments -> TimeParser.instant(
                                arguments[0], TimeParser.zone((String) arguments[1]), (Instant) arguments[2])));
    }

    /** A JSON number is a double, so in plain CEL {@code payload.value / 10} would compile, and then fail for every message. */
    private static void mixed(
            CelBuilder cel, String operator, String name, BiFunction<Double, Double, Object> function) {
        cel.addFunctionDeclarations(CelFunctionDecl.newFunctionDeclaration(
                operator,
                CelOverloadDecl.newGlobalOverload(
                        name + "_double_int64", SimpleType.DOUBLE, SimpleType.DOUBLE, SimpleType.INT),
                CelOverloadDecl.newGlobalOverload(
                        name + "_int64_double", SimpleType.DOUBLE, SimpleType.INT, SimpleType.DOUBLE)));
        bind(cel, operator, name, function);
    }

    /** Plain CEL has no remainder of doubles. That of a number with more digits than a double is computed from all of them. */
    private static void modulo(CelBuilder cel) {
        CelType real = SimpleType.DOUBLE;
        cel.addFunctionDeclarations(CelFunctionDecl.newFunctionDeclaration(
                        "_%_",
                        CelOverloadDecl.newGlobalOverload("modulo_double_int64", real, real, SimpleType.INT),
                        CelOverloadDecl.newGlobalOverload("modulo_int64_double", real, SimpleType.INT, real),
                        CelOverloadDecl.newGlobalOverload("modulo_double", real, real, real)))
                .addFunctionBindings(CelFunctionBinding.fromOverloads(
                        "_%_",
                        CelFunctionBinding.from("modulo_double_int64", Double.class, Long.class, Numbers::remainder),
                        CelFunctionBinding.from("modulo_int64_double", Long.class, Double.class, Numbers::remainder),
                        CelFunctionBinding.from("modulo_double", Double.class, Double.class, Numbers::remainder)));
    }

    private static void bind(
            CelBuilder cel, String operator, String name, BiFunction<Double, Double, Object> function) {
        cel.addFunctionBindings(CelFunctionBinding.fromOverloads(
                operator,
                CelFunctionBinding.from(
                        name + "_double_int64", Double.class, Long.class, (a, b) -> function.apply(a, b.doubleValue())),
                CelFunctionBinding.from(
                        name + "_int64_double",
                        Long.class,
                        Double.class,
                        (a, b) -> function.apply(a.doubleValue(), b))));
    }
}
