package org.rmqtt.expression;

import com.google.common.primitives.UnsignedLong;
import dev.cel.bundle.CelBuilder;
import dev.cel.extensions.CelExtensions;
import dev.cel.extensions.CelStringExtensions;
import dev.cel.extensions.CelStringRuntimeLibrary;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelFunctionBinding;
import dev.cel.runtime.CelFunctionOverload;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Replaces the library's functions that change a number's digits, or whose search takes quadratic time. */
final class Overrides {
    private static final Set<String> STANDARD = Set.of(
            "DOUBLE_TO_STRING",
            "STRING_TO_DOUBLE",
            "DOUBLE_TO_UINT64",
            "CONTAINS_STRING",
            "STRING_TO_STRING",
            "DOUBLE_TO_DOUBLE",
            "UINT64_TO_UINT64");
    private static final Pattern CLAUSE = Pattern.compile("%(\\.\\d+)?(.)");
    private static final CelFunctionOverload FORMAT = CelStringRuntimeLibrary.Function.FORMAT
            .getFunctionBindings()
            .iterator()
            .next()
            .getDefinition();

    private Overrides() {}

    /** Whether a standard overload is replaced. */
    static boolean replaces(String overload) {
        return STANDARD.contains(overload);
    }

    /** Adds the replacements, and the rest of the strings extension. */
    static void addTo(CelBuilder cel) {
        cel.addRuntimeLibraries(CelExtensions.strings(EnumSet.complementOf(EnumSet.of(
                CelStringExtensions.Function.FORMAT,
                CelStringExtensions.Function.INDEX_OF,
                CelStringExtensions.Function.LAST_INDEX_OF))));
        List<Class<?>> withOffset = List.of(String.class, String.class, Long.class);
        // the runtime merges overloads with the standard ones only if there are several, hence the identity conversions
        add(
                cel,
                "string",
                CelFunctionBinding.from("double_to_string", Double.class, Numbers::verbatim),
                identity("string_to_string", String.class));
        add(
                cel,
                "double",
                CelFunctionBinding.from("string_to_double", String.class, Numbers::parse),
                identity("double_to_double", Double.class));
        add(
                cel,
                "uint",
                CelFunctionBinding.from("double_to_uint64", Double.class, Overrides::unsigned),
                identity("uint64_to_uint64", UnsignedLong.class));
        add(cel, "format", CelFunctionBinding.from("string_format", String.class, List.class, Overrides::format));
        add(
                cel,
                "contains",
                CelFunctionBinding.from("contains_string", String.class, String.class, TextSearch::contains));
        add(
                cel,
                "indexOf",
                CelFunctionBinding.from(
                        "string_index_of_string",
                        String.class,
                        String.class,
                        (text, pattern) -> TextSearch.indexOf(text, pattern, 0)),
                CelFunctionBinding.from(
                        "string_index_of_string_int",
                        withOffset,
                        args -> TextSearch.indexOf((String) args[0], (String) args[1], (Long) args[2])));
        add(
                cel,
                "lastIndexOf",
                CelFunctionBinding.from(
                        "string_last_index_of_string", String.class, String.class, TextSearch::lastIndexOf),
                CelFunctionBinding.from(
                        "string_last_index_of_string_int",
                        withOffset,
                        args -> TextSearch.lastIndexOf((String) args[0], (String) args[1], (Long) args[2])));
    }

    private static void add(CelBuilder cel, String function, CelFunctionBinding... overloads) {
        cel.addFunctionBindings(CelFunctionBinding.fromOverloads(function, overloads));
    }

    private static CelFunctionBinding identity(String overload, Class<?> type) {
        return CelFunctionBinding.from(overload, type, value -> value);
    }

    private static UnsignedLong unsigned(Double number) {
        if (!(number >= 0 && number <= 0x1p64)) {
            throw new IllegalArgumentException("the number is out of range for uint()");
        }
        return UnsignedLong.valueOf(new BigDecimal(Numbers.text(number)).toBigInteger());
    }

    /** {@code %s} and {@code %d} print all digits of a number, and {@code %x}, {@code %o} and {@code %b} accept a whole one. */
    private static Object format(String pattern, List<?> arguments) throws CelEvaluationException {
        List<Object> values = new ArrayList<>(arguments);
        StringBuilder adapted = new StringBuilder();
        Matcher clause = CLAUSE.matcher(pattern);
        int index = 0;
        while (index < values.size() && clause.find()) {
            if (clause.group().equals("%%")) {
                continue;
            }
            String verb = clause.group(2);
            Object value = values.get(index);
            Optional<String> digits = verb.equals("s") ? Numbers.spelling(value) : Numbers.digits(value);
            if ("sd".contains(verb) && digits.isPresent()) {
                values.set(index, digits.get());
                clause.appendReplacement(adapted, "%s");
            } else if ("xXob".contains(verb) && value instanceof Double number && number == Math.rint(number)) {
                values.set(index, number < 0 && number >= -0x1p63 ? (Object) number.longValue() : unsigned(number));
            }
            index++;
        }
        return FORMAT.apply(new Object[] {clause.appendTail(adapted).toString(), values});
    }
}
