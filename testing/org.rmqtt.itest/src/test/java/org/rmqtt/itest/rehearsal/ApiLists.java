package org.rmqtt.itest.rehearsal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Compares the sessions, subscriptions and retained messages that one node's API lists with what the fleet's clients experience. */
final class ApiLists {
    private static final int ALL = 10_000;

    private final Fleet fleet;
    private final Node asked;
    private final Map<Long, String> addresses = new HashMap<>();

    ApiLists(Site site, Fleet fleet, Node asked) throws IOException {
        this.fleet = fleet;
        this.asked = asked;
        for (Node node : site.nodes) {
            addresses.put(node.id(), node.address());
        }
    }

    /** {@code retained} is the number in each tenant's retained message; 0 before the first one. */
    void check(int retained) throws Exception {
        assertThat(fleet.devices())
                .filteredOn(Device::isEnabled)
                .noneMatch(device -> device.address().isEmpty());
        checkSessions("/clients?_limit=" + ALL, device -> true);
        checkSessions("/clients/offlines?_limit=" + ALL, device -> !device.isEnabled());
        checkSessions(
                "/clients?_limit=" + ALL + "&username=" + encode(Production.user("acme")),
                device -> device.tenant.equals("acme"));
        checkSearch();
        checkLookups();
        assertThat(ofFleet(asked.rows("/subscriptions?_limit=" + ALL))
                        .map(row -> text(row, "clientid") + " at " + node(row, "online")))
                .as("/subscriptions")
                .containsExactlyInAnyOrderElementsOf(fleet.subscribers.stream()
                        .map(device -> device + " at " + device.address())
                        .toList());
        checkRetained(retained);
    }

    private void checkSessions(String path, Predicate<Device> isListed) throws Exception {
        assertThat(ofFleet(asked.rows(path)).map(this::describe))
                .as(path)
                .containsExactlyInAnyOrderElementsOf(fleet.devices().stream()
                        .filter(isListed)
                        .map(ApiLists::describe)
                        .toList());
    }

    /** The search of the dashboard. The publishers never pause, so each offline session has a backlog. */
    private void checkSearch() throws Exception {
        String path = "/sessions?connected=false&persistent=true&_gte_mqueue_len=1&listener=tls.external&limit=" + ALL;
        JsonObject page = asked.call("GET", path, null).object();
        assertThat(items(page))
                .as("the total of " + path)
                .hasSize(page.get("total").getAsInt());
        assertThat(ofFleet(items(page)).map(this::describe))
                .as(path)
                .containsExactlyInAnyOrderElementsOf(
                        offline().map(ApiLists::describe).toList());
    }

    private void checkLookups() throws Exception {
        for (Device device : offline().toList()) {
            assertThat(asked.rows("/clients?clientid=" + encode(device.toString())).stream()
                            .map(this::describe))
                    .containsExactly(describe(device));
        }
    }

    private void checkRetained(int number) throws Exception {
        String path = "/retains?topic_filter=" + encode("$tenant/+/state");
        assertThat(items(asked.call("GET", path, null).object()).stream()
                        .map(row -> row.getAsJsonObject("publish"))
                        .map(message -> text(message, "topic") + " "
                                + new String(Base64.getDecoder().decode(text(message, "payload")), UTF_8)))
                .as(path)
                .containsExactlyInAnyOrderElementsOf(Production.TENANTS.stream()
                        .filter(tenant -> number > 0)
                        .map(tenant -> "$tenant/" + tenant + "/state " + tenant + number)
                        .toList());
    }

    private Stream<Device> offline() {
        return fleet.devices().stream().filter(device -> !device.isEnabled());
    }

    private static String describe(Device device) {
        return "%s of %s at %s, MQTT 4, %d subscriptions"
                .formatted(
                        device, Production.user(device.tenant), device.address(), device instanceof Subscriber ? 1 : 0);
    }

    private String describe(JsonObject session) {
        return "%s of %s at %s, MQTT %s, %s subscriptions"
                .formatted(
                        text(session, "clientid"),
                        text(session, "username"),
                        node(session, "connected"),
                        session.get("proto_ver"),
                        session.get("subscriptions_cnt"));
    }

    /** The address of a client's node; empty while the client is offline. */
    private String node(JsonObject row, String onlineField) {
        return row.get(onlineField).getAsBoolean()
                ? addresses.get(row.get("node_id").getAsLong())
                : "";
    }

    /** A node that does not answer yet has a row without a client id, which fails the comparison. */
    private static Stream<JsonObject> ofFleet(List<JsonObject> rows) {
        assertThat(rows).allMatch(row -> row.has("clientid"));
        return rows.stream().filter(row -> !text(row, "clientid").matches("\\$rmqtt/.*|.*/" + Ballast.PREFIX + ".*"));
    }

    private static List<JsonObject> items(JsonObject page) {
        return page.getAsJsonArray("items").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    private static String text(JsonObject row, String field) {
        return row.get(field).isJsonNull() ? "null" : row.get(field).getAsString();
    }

    private static String encode(String value) {
        return URLEncoder.encode(value, UTF_8);
    }
}
