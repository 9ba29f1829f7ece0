package org.rmqtt.expression;

import com.google.re2j.PatternSyntaxException;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelIssue;
import dev.cel.common.CelValidationException;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.navigation.CelNavigableAst;
import dev.cel.common.navigation.CelNavigableExpr;
import dev.cel.common.types.CelKind;
import dev.cel.common.values.NullValue;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A compiled and type-checked expression. Every error is an {@link IllegalArgumentException} that gives the reason. Thread-safe. */
public final class Expression {
    private static final int MAX_ITEMS = 10_000;

    /** The library quotes the arguments of a failed function, which may be the whole payload. */
    private static final int MAX_REASON_LENGTH = 300;

    private final CelRuntime.Program program;
    private final CostModel costs;
    private final CelKind type;

    /** Compiles an expression over a message. */
    public Expression(String source) {
        this(source, false);
    }

    /** Compiles an expression, which may read {@code item} and {@code key} if it is evaluated for each of some {@link #items}. */
    public Expression(String source, boolean hasItem) {
        try {
            CelAbstractSyntaxTree tree = Language.CEL.compile(source).getAst();
            List<CelNavigableExpr> nodes =
                    CelNavigableAst.fromAst(tree).getRoot().allNodes().toList();
            nodes.forEach(node -> checkZone(node.expr().callOrDefault()));
            if (!hasItem) {
                nodes.forEach(Expression::checkNotItem);
            }
            costs = new CostModel(nodes.stream().map(CelNavigableExpr::expr).toList());
            type = tree.getResultType().kind();
            program = Language.CEL.createProgram(tree);
        } catch (CelValidationException e) {
            CelIssue first = e.getErrors().get(0);
            throw new IllegalArgumentException(first.getMessage().replace(" (in container '')", "") + " at column "
                    + Math.max(1, first.getSourceLocation().getColumn() + 1));
        } catch (CelEvaluationException | PatternSyntaxException e) {
            throw new IllegalArgumentException(e.getMessage());
        }
    }

    /** Compiles an expression that must yield a boolean. */
    public static Expression condition(String source) {
        Expression expression = new Expression(source);
        if (expression.type != CelKind.BOOL && expression.type != CelKind.DYN) {
            throw notBoolean();
        }
        return expression;
    }

    /** Compiles an expression that must yield a list or a map. */
    public static Expression collection(String source) {
        Expression expression = new Expression(source);
        if (!List.of(CelKind.LIST, CelKind.MAP, CelKind.DYN, CelKind.OPAQUE).contains(expression.type)) {
            throw notCollection();
        }
        return expression;
    }

    private static IllegalArgumentException notCollection() {
        return new IllegalArgumentException("expected a list or a map");
    }

    private static void checkNotItem(CelNavigableExpr node) {
        String name = node.expr().identOrDefault().name();
        if (!name.equals(Variables.ITEM) && !name.equals(Variables.KEY)) {
            return;
        }
        for (CelNavigableExpr outer = node;
                outer != null;
                outer = outer.parent().orElse(null)) {
            if (outer.getKind() == CelExpr.ExprKind.Kind.COMPREHENSION
                    && List.of(
                                    outer.expr().comprehension().iterVar(),
                                    outer.expr().comprehension().accuVar())
                            .contains(name)) {
                return;
            }
        }
        throw new IllegalArgumentException(
                "'" + name + "' exists only in the remote.* expressions of an entry with local.for_each");
    }

    private static IllegalArgumentException notBoolean() {
        return new IllegalArgumentException("a condition must yield true or false");
    }

    private static void checkZone(CelExpr.CelCall call) {
        if (call.function().equals("time") && call.args().get(1).getKind() == CelExpr.ExprKind.Kind.CONSTANT) {
            TimeParser.zone(call.args().get(1).constant().stringValue());
        }
    }

    /** Evaluates a condition. */
    public boolean test(Variables variables) {
        if (evaluate(variables) instanceof Boolean result) {
            return result;
        }
        throw notBoolean();
    }

    /** The result, as {@link Values} describes it. */
    public Object evaluate(Variables variables) {
        return Values.of(run(variables, variables.budget()));
    }

    /**
     * The variables for each item of the result, which is a list, a map or null. All evaluations with them share one cost limit.
     */
    public List<Variables> items(Variables variables) {
        Budget budget = new Budget();
        Object result = run(variables, budget);
        if (result instanceof Optional<?> optional) {
            result = optional.isPresent() ? optional.get() : NullValue.NULL_VALUE;
        }
        List<Variables> items = new ArrayList<>();
        if (result instanceof Collection<?> list) {
            checkCount(list.size());
            list.forEach(item -> items.add(variables.withItem((long) items.size(), item, budget)));
        } else if (result instanceof Map<?, ?> map) {
            checkCount(map.size());
            map.forEach((key, item) -> items.add(variables.withItem(key, item, budget)));
        } else if (!(result instanceof NullValue)) {
            throw notCollection();
        }
        return items;
    }

    private static void checkCount(int items) {
        if (items > MAX_ITEMS) {
            throw new IllegalArgumentException(items + " items exceed the limit of " + MAX_ITEMS);
        }
    }

    private Object run(Variables variables, Budget budget) {
        variables.meter().chargeTo(budget);
        try {
            Object result = program.trace(variables::find, costs.listener(budget));
            budget.check();
            return result;
        } catch (CelEvaluationException e) {
            budget.check();
            String reason = reason(e);
            throw new IllegalArgumentException(
                    reason.length() > MAX_REASON_LENGTH ? reason.substring(0, MAX_REASON_LENGTH) + "..." : reason);
        } finally {
            variables.meter().chargeTo(null);
        }
    }

    private static String reason(CelEvaluationException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause.getClass() == IllegalArgumentException.class && cause.getCause() == null) {
                return String.valueOf(cause.getMessage());
            }
        }
        return failure.getMessage()
                .replaceFirst("^evaluation error[^:]*(:\\d+)?: ", "")
                .replaceFirst(
                        "(?s)No matching overload for function '_?(.*?)_?'.*",
                        "wrong type of value for $1; convert it with double(), int() or string()");
    }
}
