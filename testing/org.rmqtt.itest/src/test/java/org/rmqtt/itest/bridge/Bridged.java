package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.test.support.Await;

/** A broker with bridge plug-ins, as an operator sees it. Bridges are named like {@code egress-mqtt/name}. */
final class Bridged implements AutoCloseable {

    private final BrokerProcess.Builder builder;
    BrokerProcess process;
    Api api;

    Bridged(Path folder, String... plugins) {
        builder = BrokerProcess.in(folder)
                .key("listener.tcp.external.max_mqueue_len", "100000")
                .key("listener.tcp.external.max_inflight", "256")
                .key("listener.tcp.external.max_packet_size", "'16MB'")
                .key("listener.tcp.external.delayed_publish", "true")
                .plugin("rmqtt-http-api", "");
        Stream.of(plugins).forEach(plugin -> builder.plugin("rmqtt-bridge-" + plugin, ""));
    }

    BrokerProcess.Builder builder() {
        return builder;
    }

    /** The head of a table. */
    static String bridge(String name, String keys) {
        return "[[bridges]]\nenable = true\nname = '" + name + "'\nreconnect_interval = '300ms'\n" + lines(keys);
    }

    static String entry(String keys) {
        return "[[bridges.entries]]\n" + lines(keys);
    }

    private static String lines(String keys) {
        return keys.replace("; ", "\n") + "\n";
    }

    Bridged start() throws Exception {
        process = builder.start();

        api = new Api(process);
        await(api, "/bridges", answer -> answer.status() == 200);
        return this;
    }

    int port() {
        return process.port();
    }

    /** Writes the file of a plug-in, for now and for the next start. */
    void set(String plugin, String toml) throws IOException {
        String name = "rmqtt-bridge-" + plugin;
        builder.plugin(name, toml);
        process.secure(name, toml);
    }

    JsonObject await(String bridge, String field, Object value) throws Exception {
        return await(bridge, row -> row.get(field).getAsString().equals(value.toString()));
    }

    JsonObject await(String bridge, Predicate<JsonObject> wanted) throws Exception {
        try {
            return await(api, path(bridge), answer -> answer.status() == 200 && wanted.test(answer.object()))
                    .object();
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(e.getMessage() + "\n" + process.output(), e);
        }
    }

    void awaitError(String bridge, String words) throws Exception {
        await(bridge, row -> row.get("last_error").getAsString().contains(words));
    }

    /** Also waits for an API that does not answer yet. */
    static Api.Answer await(Api api, String path, Predicate<Api.Answer> wanted) {
        return Await.await(path).ignoreExceptionsInstanceOf(IOException.class).until(() -> api.get(path), wanted);
    }

    static String path(String bridge) {
        return "/bridges/rmqtt-bridge-" + bridge;
    }

    JsonObject order(String bridge, String what) throws Exception {
        Api.Answer answer = api.call("PUT", path(bridge) + "/" + what, null);
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        return answer.object();
    }

    @Override
    public void close() {
        if (process != null) {
            process.close();
        }
    }
}
