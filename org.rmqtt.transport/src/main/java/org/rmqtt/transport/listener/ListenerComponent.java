package org.rmqtt.transport.listener;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.metatype.annotations.Designate;
import org.rmqtt.api.config.ValueType;
import org.rmqtt.api.connection.ConnectionGate;
import org.rmqtt.api.connection.ListenerInfo;
import org.rmqtt.api.connection.SessionLoops;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.transport.tls.CertificateStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One listener for each factory configuration, once the broker has booted. A configuration that cannot be used is an
 * ERROR line and a {@link #trouble} when it is the first one; later ones leave the last good one in force.
 */
@Component(
        name = ListenerComponent.PID,
        service = {ListenerInfo.class, Runnable.class, AlarmSource.class},
        property = "rmqtt.reload=listener",
        immediate = true,
        configurationPid = ListenerComponent.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = ListenerConfig.class, factory = true)
public final class ListenerComponent implements ListenerInfo, Runnable, AlarmSource {
    /** The factory PID; the name behind the tilde is the name of the listener. */
    public static final String PID = "org.rmqtt.transport.listener";

    private static final Logger LOG = LoggerFactory.getLogger(ListenerComponent.class);
    static final Duration CERTIFICATE_INTERVAL = Duration.ofSeconds(2);
    private static final long FIRST_RETRY_MILLIS = 100;
    private static final long MAX_RETRY_MILLIS = 5000;
    private static final String SERVICE_PID = "service.pid";

    private final String pid;
    private final SessionLoops loops;
    private final ConnectionGate gate;
    private final Path dataDirectory;

    /** Null until a configuration could be read. */
    private volatile Listener listener;

    private volatile String refusal = "";

    // guarded by this
    private Map<String, Object> wanted;
    private Thread retrier;
    private boolean isEnded;

    /**
     * Begins to listen. A listener whose configuration is wrong, whose address cannot be bound or whose certificate cannot be
     * read stays closed, says so and tries again with backoff; the others are not touched.
     */
    @Activate
    public ListenerComponent(
            BundleContext context,
            Map<String, Object> properties,
            @Reference SessionLoops loops,
            @Reference ConnectionGate gate,
            @Reference(target = "(osgi.condition.id=rmqtt.boot.complete)")
                    org.osgi.service.condition.Condition booted) {
        this(
                properties,
                loops,
                gate,
                Optional.ofNullable(context.getProperty("rmqtt.data.dir"))
                        .map(Path::of)
                        .orElse(null));
    }

    ListenerComponent(Map<String, Object> properties, SessionLoops loops, ConnectionGate gate, Path dataDirectory) {
        this.dataDirectory = dataDirectory;
        pid = properties.getOrDefault(SERVICE_PID, PID).toString();
        this.loops = loops;
        this.gate = gate;
        modified(properties);
    }

    @Modified
    synchronized void modified(Map<String, Object> properties) {
        wanted = properties;
        String failure = apply();
        if (failure != null && boundAddress() != null) {
            LOG.error("Listener reconfiguration failed: {}; the previous settings stay active", failure);
        } else if (failure != null) {
            LOG.error("Listener {} failed to start: {}", name(), failure);
            if (retrier == null) {
                retrier = new Thread(this::retry, "rmqtt-listen-" + name());
                retrier.setDaemon(true);
                retrier.start();
            }
        }
    }

    /** Returns why the wanted configuration is not in force, or null. */
    private String apply() {
        try {
            ListenerSettings settings = ListenerSettingsParser.parse(pid, wanted);
            if (listener == null) {
                listener = new Listener(settings, loops, gate, CERTIFICATE_INTERVAL, dataDirectory);
                listener.open();
            } else {
                listener.modify(settings);
            }
            return null;
        } catch (IllegalArgumentException | IllegalStateException e) {
            refusal = isSwitchedOff(wanted) ? "" : e.getMessage();
            return e.getMessage();
        }
    }

    /** The port may be held by a broker that is stopping, and the address or the certificate may not be there yet. */
    private synchronized void retry() {
        try {
            long millis = FIRST_RETRY_MILLIS;
            do {
                wait(millis);
                millis = Math.min(2 * millis, MAX_RETRY_MILLIS);
            } while (!isEnded && boundAddress() == null && apply() != null);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            retrier = null;
        }
    }

    /** On SIGHUP. */
    @Override
    public synchronized void run() {
        notifyAll();
        if (listener != null && !isEnded) {
            listener.reloadCertificate();
        }
    }

    private static boolean isSwitchedOff(Map<String, Object> properties) {
        try {
            return Boolean.FALSE.equals(new ValueType.Flag().convert(properties.getOrDefault("enable", true)));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    @Deactivate
    synchronized void deactivate() {
        isEnded = true;
        notifyAll();
        if (listener != null) {
            listener.close();
        }
    }

    @Override
    public String name() {
        return listener == null ? pid.substring(pid.indexOf('~') + 1) : listener.name();
    }

    @Override
    public String kind() {
        return listener == null ? name().replaceFirst("\\..*", "") : listener.kind();
    }

    @Override
    public InetSocketAddress boundAddress() {
        return listener == null ? null : listener.boundAddress();
    }

    @Override
    public String trouble() {
        return listener == null ? refusal : listener.trouble();
    }

    @Override
    public long connections() {
        return listener == null ? 0 : listener.connections();
    }

    @Override
    public long accepted() {
        return listener == null ? 0 : listener.accepted();
    }

    @Override
    public long refused() {
        return listener == null ? 0 : listener.refused();
    }

    @Override
    public boolean admitsAnybody() {
        return listener != null && listener.admitsAnybody();
    }

    @Override
    public List<AlarmSource.Condition> conditions() {
        CertificateStore certificates = listener == null ? null : listener.certificates();
        return certificates == null ? List.of() : certificates.alarms(Instant.now());
    }

    @Override
    public Optional<Instant> certificateEnd() {
        return listener == null ? Optional.empty() : listener.certificateEnd();
    }
}
