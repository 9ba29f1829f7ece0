package org.rmqtt.expression;

import com.google.re2j.Pattern;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import dev.cel.runtime.CelEvaluationListener;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * What the steps of one expression cost. A function that takes more than the size of its arguments is charged before it runs, when its
 * variable argument is known; the others must be literals. Immutable.
 */
final class CostModel {
    private static final int COMPARISONS_PER_UNIT = 16;
    private static final int REGEX_STEPS_PER_UNIT = 2;

    /** The heap that a short string takes. */
    private static final int PIECE = 32;

    /** A double has up to 309 digits before its point. */
    private static final int FORMATTED_ELEMENT = 320;

    /** By the id of the variable argument. */
    private final Map<Long, ToLongFunction<Object>> surcharges = new HashMap<>();

    /** The ids of the steps that yield a macro's growing result, whose elements are charged as they are added. */
    private final Set<Long> accumulators = new HashSet<>();

    /** Throws an {@link IllegalArgumentException} if a pattern is not a literal. */
    CostModel(List<CelExpr> nodes) {
        for (CelExpr node : nodes) {
            if (node.getKind() == Kind.CALL) {
                addCall(node.call());
            } else if (node.getKind() == Kind.COMPREHENSION) {
                addAccumulator(
                        node.comprehension().loopStep(), node.comprehension().accuVar());
            }
        }
    }

    /** The step of {@code map} is {@code result + [x]}, and that of {@code filter} is {@code test ? result + [x] : result}. */
    private boolean addAccumulator(CelExpr node, String name) {
        CelExpr.CelCall call = node.callOrDefault();
        boolean isAccumulator = switch (call.function()) {
            case "_?_:_" ->
                addAccumulator(call.args().get(1), name)
                        && addAccumulator(call.args().get(2), name);
            case "_+_" -> addAccumulator(call.args().get(0), name);
            default -> name.startsWith("@") && node.identOrDefault().name().equals(name);
        };
        if (isAccumulator) {
            accumulators.add(node.id());
        }
        return isAccumulator;
    }

    private void addCall(CelExpr.CelCall call) {
        List<CelExpr> args = call.args();
        switch (call.function()) {
            case "matches" -> {
                long size = Pattern.compile(literal(call, args.get(args.size() - 1)))
                        .programSize();
                onText(call.target().orElse(args.get(0)), text -> text.length() * size / REGEX_STEPS_PER_UNIT);
            }
            case "split" -> onOccurrences(call, 1, PIECE);
            case "replace" ->
                onOccurrences(call, 2, 1 + literal(call, args.get(1)).length());
            case "join" -> {
                long separator = args.isEmpty() ? 0 : literal(call, args.get(0)).length();
                surcharges.put(
                        call.target().orElseThrow().id(),
                        value -> value instanceof Collection<?> list ? list.size() * separator : 0);
            }
            case "format" -> {
                checkLiteral(call, call.target().orElseThrow());
                surcharges.put(args.get(0).id(), value -> elements(value) * FORMATTED_ELEMENT);
            }
            // its parser copies the rest of the string after each unit
            case "duration" -> onText(args.get(0), text -> (long) text.length() * text.length() / COMPARISONS_PER_UNIT);
            default -> {}
        }
    }

    /** The library compares the pattern at each position. An optional last argument limits the occurrences. */
    private void onOccurrences(CelExpr.CelCall call, int limitIndex, long costOfEach) {
        call.args().forEach(argument -> checkLiteral(call, argument));
        String pattern = literal(call, call.args().get(0));
        long limit = call.args().size() > limitIndex
                ? call.args().get(limitIndex).constant().int64Value()
                : -1;
        onText(call.target().orElseThrow(), text -> {
            long occurrences = TextSearch.count(text, pattern);
            return (long) text.length() * pattern.length() / COMPARISONS_PER_UNIT
                    + (limit < 0 ? occurrences : Math.min(limit, occurrences)) * costOfEach;
        });
    }

    private void onText(CelExpr argument, ToLongFunction<String> cost) {
        surcharges.put(argument.id(), value -> value instanceof String text ? cost.applyAsLong(text) : 0);
    }

    private static long elements(Object value) {
        Collection<?> inner = List.of();
        if (value instanceof Map<?, ?> map) {
            inner = map.values();
        } else if (value instanceof Collection<?> list) {
            inner = list;
        }
        long count = 1;
        for (Object element : inner) {
            count += elements(element);
        }
        return count;
    }

    private static String literal(CelExpr.CelCall call, CelExpr argument) {
        checkLiteral(call, argument);
        return argument.constant().stringValue();
    }

    private static void checkLiteral(CelExpr.CelCall call, CelExpr argument) {
        if (argument.getKind() != Kind.CONSTANT) {
            throw new IllegalArgumentException("the pattern of " + call.function() + "() must be a literal");
        }
    }

    /** Charges the steps of one evaluation. */
    CelEvaluationListener listener(Budget budget) {
        return (node, result) -> {
            budget.step(result instanceof Collection<?> && accumulators.contains(node.id()) ? "" : result);
            ToLongFunction<Object> surcharge = surcharges.isEmpty() ? null : surcharges.get(node.id());
            if (surcharge != null) {
                budget.spend(surcharge.applyAsLong(result));
            }
        };
    }
}
