package org.rmqtt.itest.bridge;

import com.google.gson.JsonObject;
import java.util.function.Predicate;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;

/** The settings and the state of {@code rmqtt-link}. A link's user has the link's name. */
public final class SiteLinks {

    static final String PLUGIN = "rmqtt-link";

    /** The first rule of a broker with grants: it vouches for the user names of links. */
    static final String USERS = "['allow', {clientid = {prefix = '$link/'}, user = {re = '.'}}, 'connect']";

    /** The {@code rmqtt-acl.toml} of a broker with grants. */
    static final String RULES = "rules = [" + USERS + ", ['allow', 'all']]\n";

    private SiteLinks() {}

    /** The CONNECT of a test client that acts as the dialing side of a link. */
    public static Peer.Setup dialer(String clientId) {
        return Peer.of(5, clientId)
                .props(Props.none()
                        .user("$link/features", "interest,retained")
                        .user("$link/site", "instance=test")
                        .user("$link/control", "1"));
    }

    /** The topics are TOML strings with commas between them. */
    static String link(String name, int port, String in, String out) {
        return "[[links]]\nserver = '127.0.0.1:" + port + "'\nreconnect_interval = '300ms'\n" + keys(name, in, out);
    }

    static String grant(String name, String in, String out) {
        return "[[grants]]\n" + keys(name, in, out);
    }

    private static String keys(String name, String in, String out) {
        return "name = '%s'\nusername = '%s'\nin = [%s]\nout = [%s]\n".formatted(name, name, in, out);
    }

    static JsonObject await(Api api, String name, Predicate<JsonObject> wanted) {
        return Bridged.await(
                        api,
                        "/bridges/rmqtt-link/" + name,
                        answer -> answer.status() == 200 && wanted.test(answer.object()))
                .object();
    }

    static JsonObject await(Api api, String name, String field, Object value) {
        return await(api, name, row -> row.get(field).getAsString().equals(value.toString()));
    }

    /** Waits until "Explain message routing" names a link, or does not. */
    static void awaitRoute(Api api, String name, String topic, boolean crosses) {
        Bridged.await(
                api,
                "/topics/explain?clientid=nobody&topic=" + topic,
                answer -> answer.status() == 200 && answer.text().contains("link/" + name + "\"") == crosses);
    }
}
