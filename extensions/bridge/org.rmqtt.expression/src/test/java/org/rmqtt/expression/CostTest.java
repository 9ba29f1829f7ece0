package org.rmqtt.expression;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CostTest {
    private static final String PAYLOAD = "{\"a\":\"%s\",\"b\":\"%sb\",\"d\":\"%s\",\"few\":[%s0],\"many\":[%s0]}"
            .formatted(
                    "a".repeat(2_000_000),
                    "a".repeat(1_000_000),
                    "1s".repeat(50_000),
                    "0,".repeat(9000),
                    "0,".repeat(200_000));

    private static final Variables MESSAGE = new Variables(
            PAYLOAD.getBytes(UTF_8), Map.<String, Object>of("levels", Collections.nCopies(30_000, ""))::get);

    /** A quadratic search of these strings takes hours, so the timeout only ends a failing run. */
    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aSearchTakesLinearTime() {
        Expression searches = new Expression(
                "[payload.a.contains(payload.b), payload.a.indexOf(payload.b), payload.a.indexOf(payload.b, 1),"
                        + " payload.a.lastIndexOf(payload.b), payload.a.lastIndexOf(payload.b, 1999999)]");
        assertThat(Values.json(searches.evaluate(MESSAGE))).isEqualTo("[false,-1,-1,-1,-1]");
    }

    @Test
    void aSearchFindsWhatTheJdkFinds() {
        Random random = new Random(1);
        for (int i = 0; i < 5000; i++) {
            String text = Integer.toBinaryString(random.nextInt(1 << 16)).substring(1);
            String pattern = Integer.toBinaryString(random.nextInt(1 << 5)).substring(1);
            int offset = random.nextInt(text.length() + 1);
            assertThat(TextSearch.contains(text, pattern)).isEqualTo(text.contains(pattern));
            assertThat(TextSearch.indexOf(text, pattern, offset)).isEqualTo(text.indexOf(pattern, offset));
            assertThat(TextSearch.lastIndexOf(text, pattern)).isEqualTo(text.lastIndexOf(pattern));
            assertThat(TextSearch.lastIndexOf(text, pattern, offset)).isEqualTo(text.lastIndexOf(pattern, offset));
        }
        assertThat(Values.json(
                        new Expression("['😀a😀a'.indexOf('a', 2), '😀a😀a'.lastIndexOf('a', 2)]").evaluate(MESSAGE)))
                .isEqualTo("[3,1]");
    }

    /** Each runs on a budget that is almost spent, so that the test does not take a full one's time. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "payload.a.matches('(a|aa){9}b')",
                "matches(payload.a, '(a|aa){9}b')",
                "payload.a.split('')[0]",
                "payload.a.split('aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaab')[0] == ''",
                "payload.a.replace('aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaab', '') == ''",
                "'%s'.format([payload.many])",
                "duration(payload.d)",
                "payload.few.all(x, !(1 in payload.many))",
                "payload.few.all(x, math.greatest(payload.many) == 0)",
                "payload.few.all(x, size(payload.many + [x]) > 0)",
                "payload.few.all(x, payload.many.nothing == 1 || 1 in payload.many || true)",
                "[payload.d.split('s', 5000)].all(m, m.all(x, m[0] == '1'))",
                "size([1].map(p, [p,p,p,p,p,p,p,p]).map(p, [p,p,p,p,p,p,p,p]).map(p, [p,p,p,p,p,p,p,p]).map(p, [p,p,p,p,p,p,p,p])"
                        + ".map(p, [p,p,p,p,p,p,p,p]).map(p, [p,p,p,p,p,p,p,p]).map(p, [p,p,p,p,p,p,p,p]).map(p, [p,p,p,p,p,p,p,p]))"
            })
    void workBeyondTheSizeOfTheResultsIsCharged(String source) {
        long available = source.contains("payload.a") ? 6_500_000 : 1_500_000;
        Budget budget = new Budget();
        budget.spend((32 << 20) - available);
        assertThatThrownBy(() -> new Expression(source).evaluate(MESSAGE.withItem(0L, 0L, budget)))
                .hasMessageContaining("cost limit");
    }

    /** Their results would not fit into the heap. */
    @ParameterizedTest
    @ValueSource(strings = {"payload.a.replace('a', '%s')", "payload.a.substring(1100000).split('').join('%s')"})
    void aHugeResultIsRejectedBeforeItIsBuilt(String source) {
        assertThatThrownBy(() -> new Expression(source.formatted("x".repeat(4000))).evaluate(MESSAGE))
                .hasMessageContaining("cost limit");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "payload.a.split('', 2)[0] == 'a'",
                "size(payload.a.replace('b', 'a longer replacement that is never used')) > 0",
                "payload.few.all(x, has(payload.d))",
                "size(payload.few.map(x, x == 0, {'v': x})) == 9001",
                "payload.few.all(x, payload.many[0] == 0 && size(payload) > 0 && levels[1] == '')",
                "payload.a.matches('^b+$') == false"
            })
    void ordinaryWorkOnALargePayloadIsWithinTheLimit(String source) {
        assertThat(new Expression(source).test(MESSAGE)).isTrue();
    }

    @Test
    void aReasonDoesNotQuoteTheWholePayload() {
        assertThatThrownBy(() -> new Expression("int(payload.a)").evaluate(MESSAGE))
                .message()
                .hasSizeLessThan(400);
    }
}
