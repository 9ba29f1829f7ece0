package org.rmqtt.expression;

import dev.cel.common.ast.CelExpr;
import dev.cel.common.values.CelByteString;
import dev.cel.runtime.CelEvaluationListener;
import java.util.List;

/** Limits the work of one evaluation: each step costs the size of its result. */
final class Budget implements CelEvaluationListener {
    private static final long LIMIT = 32 << 20;
    private static final int STEP = 16;

    /** Leaves room for a macro, whose growing result is charged in each iteration. */
    private static final int ITEMS_PER_UNIT = 8;

    private long spent;

    @Override
    public void callback(CelExpr node, Object result) {
        spent += STEP;
        if (result instanceof String text) {
            spent += text.length();
        } else if (result instanceof CelByteString bytes) {
            spent += bytes.size();
        } else if (result instanceof List<?> list) {
            spent += list.size() / ITEMS_PER_UNIT;
        }
        check();
    }

    /** Also called at the end, because {@code ||} and {@code &&} absorb errors. */
    void check() {
        if (spent > LIMIT) {
            throw new IllegalArgumentException("the expression exceeds its cost limit");
        }
    }
}
