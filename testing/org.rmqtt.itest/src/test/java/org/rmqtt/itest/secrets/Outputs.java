package org.rmqtt.itest.secrets;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Console;

/** Searches everything that a broker shows to an administrator, except backups. */
record Outputs(BrokerProcess broker, String token, String consolePassword, Set<String> plugins, Markers markers) {
    private static final int END_OF_SHELL_OUTPUT = 4;
    private static final Pattern SERVICE_ID = Pattern.compile("\"id\":\"?(\\d+)");
    private static final Pattern CONSOLE_LINK = Pattern.compile("href=['\"]/system/console(/[\\w.-]+)['\"]");

    void searchAll() throws Exception {
        searchApi();
        searchConsole();
        for (String command : List.of(
                "plugins", "health", "cluster", "stats", "metrics", "clients", "subs", "config history", "log level")) {
            markers.search("shell " + command, shell(command));
        }
        markers.search("the log", broker.output());
    }

    Api api() {
        return new Api(broker, "Authorization", "Bearer " + token);
    }

    /** Calls every GET route that the API lists, so that a new one is included. */
    void searchApi() throws Exception {
        Api api = api();
        List<String> bridges = api.get("/bridges").json().getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .map(bridge -> bridge.get("plugin").getAsString() + "/"
                        + bridge.get("name").getAsString())
                .toList();
        assertThat(bridges).isNotEmpty();
        for (JsonElement element : api.get("").json().getAsJsonArray()) {
            JsonObject route = element.getAsJsonObject();
            if (!route.get("method").getAsString().equals("GET")) {
                continue;
            }
            String template = route.get("path").getAsString().replace("/api/v1", "");
            String variable = template.contains("{plugin}/{name}") ? "{plugin}/{name}" : "{plugin}";
            for (String value :
                    template.contains("{name}") ? bridges : template.contains(variable) ? plugins : Set.of("")) {
                String path = template.replace(variable, value).replaceAll("\\{[*\\w]+}", "1");
                markers.search("GET " + path, api.get(path).text());
            }
        }
        searchZip(request("/api/v1/diagnostics", "Bearer " + token).POST(HttpRequest.BodyPublishers.noBody()));
    }

    /** Opens every page of the menu, the data behind the pages with properties, and the archive of all status pages. */
    private void searchConsole() throws Exception {
        Console console = new Console(broker, consolePassword);
        String menu = until(
                "the console is open", () -> console.get("/bundles").body(), page -> page.contains("/components"));
        for (String page : CONSOLE_LINK
                .matcher(menu)
                .results()
                .map(link -> link.group(1))
                .distinct()
                .toList()) {
            markers.search("console " + page, console.get(page).body());
        }
        for (String page : List.of(
                "/components/*.json",
                "/configMgr/*.json",
                "/config/all.txt",
                "/config/all.json",
                "/status-Configurations.nfo",
                "/status-Services.nfo",
                "/status-Components.nfo")) {
            markers.search("console " + page, console.get(page).body());
        }
        List<String> services = SERVICE_ID
                .matcher(console.get("/services.json").body())
                .results()
                .map(id -> id.group(1))
                .toList();
        assertThat(services).isNotEmpty();
        for (String id : services) {
            markers.search(
                    "console service " + id,
                    console.get("/services/" + id + ".json").body());
        }
        for (String plugin : plugins) {
            String pid = KeyCatalog.pid(plugin);
            markers.search(
                    "console form " + pid,
                    console.post("/configMgr/" + pid, Map.of()).body());
            markers.search(
                    "console component " + pid,
                    console.get("/components/" + pid + ".json").body());
        }
        String basic = Base64.getEncoder().encodeToString(("admin:" + consolePassword).getBytes(ISO_8859_1));
        searchZip(request("/system/console/config/configuration-status.zip", "Basic " + basic));
    }

    private HttpRequest.Builder request(String path, String authorization) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + broker.httpPort() + path))
                .header("Authorization", authorization);
    }

    private void searchZip(HttpRequest.Builder request) throws Exception {
        HttpResponse<byte[]> response =
                HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        int entries = 0;
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(response.body()))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                markers.search(
                        response.uri().getPath() + " " + entry.getName(), new String(zip.readAllBytes(), ISO_8859_1));
                entries++;
            }
        }
        assertThat(entries).as(response.uri().getPath()).isPositive();
    }

    /** Speaks the protocol of {@code rmqttd shell}, which saves starting a JVM for each command. */
    String shell(String command) throws IOException {
        List<String> access = Files.readAllLines(broker.directory().resolve("data/shell"));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(access.get(0)))) {
            socket.getOutputStream().write((access.get(1) + "\n" + command + "\n").getBytes(ISO_8859_1));
            StringBuilder output = new StringBuilder();
            InputStream in = socket.getInputStream();
            for (int next = in.read(); next >= 0 && next != END_OF_SHELL_OUTPUT; next = in.read()) {
                output.append((char) next);
            }
            assertThat(output).as(command).isNotEmpty();
            return output.toString();
        }
    }
}
