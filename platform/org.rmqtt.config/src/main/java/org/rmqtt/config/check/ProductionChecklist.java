package org.rmqtt.config.check;

import static org.rmqtt.config.check.ChecklistItem.checked;
import static org.rmqtt.config.check.ChecklistItem.manual;
import static org.rmqtt.config.check.ChecklistItem.partlyChecked;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.load.Loaded;

/**
 * Evaluates the checklist of docs/guides/production.md: one item for each of its check boxes, in the same order. This bundle names no plug-in, so
 * each is found by a key that it declares.
 */
final class ProductionChecklist {

    /** A shorter cluster secret authenticates the nodes, but does not enable TLS. */
    private static final int TLS_SECRET_CHARS = 16;

    private static final int MAX_LOGIN_SECONDS = 60;

    private final Loaded loaded;
    private final Set<String> started;
    private final Set<String> shipped;
    private final BiPredicate<String, String> declares;
    private final Optional<String> api;
    private final Path dataDir;
    private final Optional<Path> pluginsDir;
    private final List<Configured> listeners;

    /** {@code started} has the names of the plug-ins that would start, {@code shipped} those in the broker's jar, and {@code declares} tells whether a plug-in has a key. */
    ProductionChecklist(
            Loaded loaded,
            Set<String> started,
            Set<String> shipped,
            BiPredicate<String, String> declares,
            Path dataDir,
            Optional<Path> pluginsDir) {
        this.loaded = loaded;
        this.started = started;
        this.dataDir = dataDir;
        this.pluginsDir = pluginsDir;
        this.shipped = shipped;
        this.declares = declares;
        listeners = Configured.enabledListeners(loaded);
        api = startedWith("http_bearer_token").findFirst();
    }

    private Stream<String> startedWith(String key) {
        return started.stream().filter(plugin -> declares.test(plugin, key));
    }

    /** {@code zones} is the item as a running node answers it. */
    List<ChecklistItem> items(ChecklistItem zones, ChecklistItem logins) {
        return Stream.of(access(), capacity(), List.of(logins), data(), cluster(zones), monitoring())
                .flatMap(List::stream)
                .toList();
    }

    private List<ChecklistItem> access() {
        return List.of(
                checked(
                        "Refuse anonymous clients",
                        listeners(
                                each -> each.isReachableListener() && each.isTrue("allow_anonymous"),
                                ".allow_anonymous is true")),
                checked("Remove the other settings that can admit a stranger", List.of())
                        .withWarnings(PermissiveSettings.find(loaded, started)),
                checked(
                        "Use TLS beyond loopback",
                        listeners(
                                each -> each.isPlaintextListener() && !each.isLoopbackListener(),
                                " accepts connections without TLS")),
                checked("Use HTTPS if the HTTP server listens beyond loopback", httpServer()),
                directories(),
                securityPlugins());
    }

    private ChecklistItem securityPlugins() {
        List<String> disabled = Configured.of(loaded, Catalog.PLUGINS_PID).texts("disabled_default_startups");
        Predicate<String> isShipped = plugin -> DefaultPlugins.SECURITY.contains(plugin)
                ? !DefaultPlugins.OPTIONAL.contains(plugin)
                : shipped.contains(plugin);
        return checked("Keep the jar of each security plug-in until it is unloaded", List.of())
                .withWarnings(MissingSecurityPlugins.find(dataDir, pluginsDir, isShipped.or(disabled::contains)));
    }

    private List<ChecklistItem> capacity() {
        return List.of(
                checked("Review the settings that can lose acknowledged messages", List.of())
                        .withWarnings(LossySettings.find(loaded, started, declares)),
                manual("Size the heap"),
                manual("Allow one file descriptor per connection"),
                rateLimits());
    }

    /** No rate suits every deployment, so a listener without one is only named. */
    private ChecklistItem rateLimits() {
        List<String> connections = listeners(
                each -> each.isReachableListener() && !each.limits("max_connections_per_address"),
                ".max_connections_per_address is unlimited");
        List<String> rates = listeners(
                each -> each.isReachableListener()
                        && !each.limits("max_publishes_per_second")
                        && !each.limits("max_bytes_per_second"),
                " has neither max_publishes_per_second nor max_bytes_per_second");
        String title = "Set rate limits and a connection limit per address";
        return connections.isEmpty() && !rates.isEmpty()
                ? new ChecklistItem(title, ChecklistItem.Status.MANUAL, rates)
                : checked(
                        title,
                        Stream.concat(rates.stream(), connections.stream()).toList());
    }

    /** {@code cpuTime} is that of one login of each user, if an authenticator can estimate it. */
    static ChecklistItem logins(Optional<Duration> cpuTime, int processors) {
        String title = "Let all users log in within a minute of a restart";
        if (cpuTime.isEmpty()) {
            return manual(title);
        }
        long seconds = cpuTime.get().dividedBy(processors).toSeconds();
        String estimate = "verifying all passwords takes " + (seconds == 0 ? "less than 1" : "about " + seconds)
                + " s on this machine (CPUs: " + processors + ")";
        return seconds <= MAX_LOGIN_SECONDS
                ? new ChecklistItem(title, ChecklistItem.Status.OK, List.of(estimate))
                : manual(title)
                        .withWarnings(
                                List.of(
                                        estimate,
                                        "give devices generated secrets: rmqttd passwd FILE --generate --replace --names LIST"));
    }

    private List<ChecklistItem> data() {
        String plugin = startedWith("storage.disk.max_size")
                .filter(DefaultPlugins::isNodeLocal)
                .findFirst()
                .orElse("");
        Configured storage = Configured.plugin(loaded, plugin);
        String type = plugin.isEmpty() ? "ram" : storage.text("storage.type");
        boolean isOnDisk = List.of("", "disk", "sled").contains(type);
        String quota = "Check the disk quota of the session storage";
        return List.of(
                partlyChecked(
                        "Put the data directory on a persistent disk",
                        finding(
                                type.equals("ram"),
                                "sessions are not persisted: the session storage is disabled, or its storage.type is ram")),
                isOnDisk && !storage.limits("storage.disk.max_size") ? manual(quota) : checked(quota, List.of()),
                manual("Back up the sessions, and in a cluster the replicated state"),
                manual("Back up the configuration, password files, secrets, bans and tokens"),
                manual("Test a restore"));
    }

    private List<ChecklistItem> cluster(ChecklistItem zones) {
        String plugin = startedWith("node_grpc_addrs").findFirst().orElse("");
        Configured cluster = Configured.plugin(loaded, plugin);
        ChecklistItem size = clusterSize(cluster);
        List<ChecklistItem> items = List.of(
                declares.test(plugin, "raft_peer_addrs") ? size : manual(size.title()),
                Configured.of(loaded, "org.rmqtt.node").has("zone") ? zones : manual(zones.title()),
                checked(
                        "Secure both inter-node ports",
                        finding(
                                !isEncrypted(cluster),
                                plugin + ": set tls.certificate, or a secret of at least " + TLS_SECRET_CHARS
                                        + " characters without insecure = true")),
                manual("Synchronize the clocks"),
                partlyChecked(
                        "With TLS, give all nodes the same secret for session tickets",
                        listeners(
                                each -> List.of("tls", "wss").contains(each.text("kind"))
                                        && !each.has("ticket_secret_file"),
                                ".ticket_secret_file is not set")),
                manual("Give all nodes the same plug-in files, and update one node at a time"));
        return !plugin.isEmpty()
                ? items
                : items.stream().map(ChecklistItem::skipped).toList();
    }

    private List<ChecklistItem> monitoring() {
        boolean sendsAlarms = startedWith("rule.alarm_raised.0.action")
                .flatMap(plugin -> Configured.plugin(loaded, plugin).keys().stream())
                .anyMatch(key -> key.startsWith("rule.alarm_raised."));
        return List.of(
                manual("Have a service manager restart the process"),
                partlyChecked(
                        "Send alarms to a web-hook, and scrape the Prometheus endpoint",
                        finding(!sendsAlarms, "the web-hook plug-in is not started, or has no rule.alarm_raised")),
                partlyChecked(
                        "Probe /api/v1/health/ready from outside", finding(api.isEmpty(), "the HTTP API is disabled")));
    }

    private List<String> listeners(Predicate<Configured> isOpen, String finding) {
        return listeners.stream()
                .filter(isOpen)
                .map(listener -> listener.listenerName() + finding)
                .toList();
    }

    private static List<String> finding(boolean isOpen, String text) {
        return isOpen ? List.of(text) : List.of();
    }

    private List<String> httpServer() {
        Configured http = Configured.of(loaded, "org.apache.felix.http");
        List<String> findings = new ArrayList<>();
        if (!ConfigValues.isLoopback(http.text("org.apache.felix.http.host"))) {
            findings.addAll(finding(!http.has("cert") || !http.has("key"), "http.cert or http.key is not set"));
        }
        return findings;
    }

    private ChecklistItem directories() {
        String title = "Restrict the data directory and the plug-in directory";
        if (!dataDir.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return manual(title);
        }
        List<String> findings = new ArrayList<>(mode(dataDir, "...------", "is accessible to other users"));
        pluginsDir.ifPresent(plugins -> findings.addAll(mode(plugins, "....-..-.", "is writable by other users")));
        return checked(title, findings);
    }

    private static List<String> mode(Path directory, String allowed, String problem) {
        try {
            String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(directory));
            return finding(!mode.matches(allowed), directory + " " + problem + " (" + mode + ")");
        } catch (NoSuchFileException e) {
            // the first start creates it with mode 0700
            return List.of();
        } catch (IOException e) {
            return List.of("the mode of " + directory + " cannot be read; run the check as the broker's user");
        }
    }

    private static ChecklistItem clusterSize(Configured raft) {
        String title = "Run three or five nodes";
        boolean discovers = !raft.texts("discovery.seeds").isEmpty();
        String expected = raft.has("discovery.expect") ? raft.text("discovery.expect") : "3";
        int nodes = discovers
                ? Integer.parseInt(expected)
                : raft.texts("raft_peer_addrs").size();
        if (discovers && nodes == 0) {
            // the node only joins an existing cluster
            return manual(title);
        }
        // further members do not vote
        int voters = raft.limits("max_voters") ? Math.min(nodes, Integer.parseInt(raft.text("max_voters"))) : nodes;
        return checked(
                title,
                finding(
                        voters < 3 || voters % 2 == 0,
                        "the number of nodes in " + (discovers ? "discovery.expect" : "raft_peer_addrs") + " is "
                                + nodes + (voters < nodes ? ", and max_voters is " + voters : "")));
    }

    private static boolean isEncrypted(Configured cluster) {
        return cluster.has("tls.certificate")
                || (cluster.text("secret").length() >= TLS_SECRET_CHARS && !cluster.isTrue("insecure"));
    }
}
