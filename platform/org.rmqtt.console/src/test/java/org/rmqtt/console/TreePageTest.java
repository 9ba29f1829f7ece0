package org.rmqtt.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.broker.RouteView;

class TreePageTest {
    private static RouteView route(String filter, String client, int node) {
        return new RouteView(filter, filter, client, node, true, null);
    }

    private static String html(RouteView... routes) {
        TreePage page = new TreePage(null, 6);
        List.of(routes).forEach(page::offer);
        StringWriter out = new StringWriter();
        TopicTreePlugin.print(new PrintWriter(out), page, "\"");
        return out.toString();
    }

    @Test
    void filtersShareTheirLevels() {
        String html = html(
                route("iot/+/xy", "client3", 3),
                route("iot-2", "client4", 1),
                route("iot/#", "client2", 2),
                route("iot/123", "client3", 3),
                route("iot/+/ab", "client1", 1),
                route("iot/#", "client1", 1));

        assertThat(html.replace("</td><td>", " ")
                        .replaceAll("<.*?>", "")
                        .lines()
                        .skip(1)
                        .map(String::stripTrailing))
                .containsExactly(
                        "iot",
                        "└─ # client1 (node1), client2 (node2)",
                        "└─ +",
                        "   └─ ab client1 (node1)",
                        "   └─ xy client3 (node3)",
                        "└─ 123 client3 (node3)",
                        "iot-2 client4 (node1)",
                        "");
    }

    @Test
    void namesStayText() {
        assertThat(html(route("<b>/a", "<script>", 1)))
                .contains("&lt;b&gt;", "&lt;script&gt;")
                .doesNotContain("<b>", "<script>");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 60_000})
    void thePagesShowEachSubscriptionOnce(int padding) {
        List<RouteView> all = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            all.add(route("/".repeat(padding) + "a/" + i % 9, "c".repeat(padding) + i, 1));
        }
        List<RouteView> shown = new ArrayList<>();
        TreePage.Position after = null;
        do {
            TreePage page = new TreePage(after, 7);
            all.forEach(page::offer);
            page.rows().forEach(row -> shown.addAll(row.subscribers()));
            after = page.next();
            assertThat(String.valueOf(after)).hasSizeLessThan(500);
        } while (after != null);

        assertThat(shown).containsExactlyInAnyOrderElementsOf(all);
    }
}
