package org.rmqtt.expression;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelIssue;
import dev.cel.common.CelValidationException;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.navigation.CelNavigableAst;
import dev.cel.common.navigation.CelNavigableExpr;
import dev.cel.common.types.CelKind;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import java.util.List;

/** A compiled and type-checked expression. Every error is an {@link IllegalArgumentException} that gives the reason. Thread-safe. */
public final class Expression {
    private final CelRuntime.Program program;
    private final CelKind type;

    /** Compiles an expression. */
    public Expression(String source) {
        try {
            CelAbstractSyntaxTree tree = Language.CEL.compile(source).getAst();
            CelNavigableAst.fromAst(tree)
                    .getRoot()
                    .allNodes()
                    .map(CelNavigableExpr::expr)
                    .filter(node -> node.getKind() == CelExpr.ExprKind.Kind.CALL)
                    .forEach(node -> check(node.call()));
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

    private static IllegalArgumentException notBoolean() {
        return new IllegalArgumentException("a condition must yield true or false");
    }

    /** One call of these functions would cost the square of a payload's size if the payload supplied both arguments. */
    private static void check(CelExpr.CelCall call) {
        List<CelExpr> literals =
                switch (call.function()) {
                    case "replace", "join", "split" -> call.args();
                    case "matches" ->
                        call.args().subList(call.args().size() - 1, call.args().size());
                    case "format" -> call.target().stream().toList();
                    default -> List.of();
                };
        if (literals.stream().anyMatch(argument -> argument.getKind() != CelExpr.ExprKind.Kind.CONSTANT)) {
            throw new IllegalArgumentException("the pattern of " + call.function() + "() must be a literal");
        }
        if (call.function().equals("matches")) {
            Pattern.compile(literals.get(0).constant().stringValue());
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
        Budget budget = new Budget();
        try {
            Object result = program.trace(variables::find, budget);
            budget.check();
            return Values.of(result);
        } catch (CelEvaluationException e) {
            budget.check();
            throw new IllegalArgumentException(reason(e));
        }
    }

    private static String reason(CelEvaluationException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause.getClass() == IllegalArgumentException.class) {
                return cause.getMessage();
            }
        }
        return failure.getMessage()
                .replaceFirst("^evaluation error[^:]*(:\\d+)?: ", "")
                .replaceFirst(
                        "(?s)No matching overload for function '_?(.*?)_?'.*",
                        "wrong type of value for $1; convert it, as with double()");
    }
}
