package org.rmqtt.transport.listener;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Hashtable;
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
import org.rmqtt.api.connection.RefusedClient;
import org.rmqtt.api.connection.SessionLoops;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.transport.tls.CertificateStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One listener for each factory configuration, once the broker has booted. A configuration that cannot be used is an
 * ERROR line and a {@link #trouble} when it is the first one; a later one leaves the last good one in force, and raises an alarm.
 *
 * <p>Opening resolves a host name, reads files and may download a CRL, so a worker thread does it. The services are
 * registered when the first attempt has ended.
 */
@Component(
        name = ListenerComponent.PID,
        service = {},
        immediate = true,
        configurationPid = ListenerComponent.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = ListenerConfig.class, factory = true)
public final class ListenerComponent implements ListenerInfo, Runnable, AlarmSource {
    /** The factory PID; the name behind the tilde is the name of the listener. */
    public static final String PID = "org.rmqtt.transport.listener";

    private static final Logger LOG = LoggerFactory.getLogger(ListenerComponent.class);
    static final Duration CERTIFICATE_INTERVAL = Duration.ofSeconds(1);
    private static final long FIRST_RETRY_MILLIS = 100;
    private static final long MAX_RETRY_MILLIS = 5000;

    /** Longer than the download of a CRL, and shorter than the shutdown timeout. */
    private static final long CLOSE_MILLIS = 15_000;

    private static final String SERVICE_PID = "service.pid";

    private final String pid;
    private final SessionLoops loops;
    private final ConnectionGate gate;
    private final Path dataDirectory;
    private final Registrar registrar;
    private final Thread worker;

    /** Null until a configuration could be read. */
    private volatile Listener listener;

    private volatile String refusal = "";

    /** Why an open listener still has its previous settings; empty if it has the wanted ones. */
    private volatile String staleReason = "";

    // guarded by this
    private Map<String, Object> wanted;
    private boolean isModified = true;
    private boolean isReloadDue;
    private boolean isEnded;
    private Runnable unregister = () -> {};

    /** Registers the services of a listener, and returns what unregisters them. */
    interface Registrar {
        Runnable register(ListenerComponent listener);
    }

    private record Work(Map<String, Object> properties, boolean isModified, boolean isReloadDue) {}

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
                Host.dataDirectory(context),
                opened -> context.registerService(
                        new String[] {
                            ListenerInfo.class.getName(), Runnable.class.getName(), AlarmSource.class.getName()
                        },
                        opened,
                        new Hashtable<>(Map.of("rmqtt.reload", "listener", SERVICE_PID, opened.pid)))::unregister);
    }

    ListenerComponent(
            Map<String, Object> properties,
            SessionLoops loops,
            ConnectionGate gate,
            Path dataDirectory,
            Registrar registrar) {
        this.dataDirectory = dataDirectory;
        pid = properties.getOrDefault(SERVICE_PID, PID).toString();
        this.loops = loops;
        this.gate = gate;
        this.registrar = registrar;
        wanted = properties;
        worker = new Thread(this::work, "rmqtt-listen-" + name());
        worker.setDaemon(true);
        worker.start();
    }

    @Modified
    synchronized void modified(Map<String, Object> properties) {
        wanted = properties;
        isModified = true;
        notifyAll();
    }

    /** On SIGHUP. */
    @Override
    public synchronized void run() {
        isReloadDue = true;
        notifyAll();
    }

    /** The port may be held by a broker that is stopping, and the address or the certificate may not be there yet. */
    private void work() {
        try {
            boolean isRegistered = false;
            long retryMillis = 0;
            for (Work next = take(0); next != null; next = take(retryMillis)) {
                if (next.isModified() || retryMillis > 0) {
                    long backoff = Math.max(FIRST_RETRY_MILLIS, Math.min(2 * retryMillis, MAX_RETRY_MILLIS));
                    retryMillis = attempt(next) ? 0 : backoff;
                }
                if (next.isReloadDue() && listener != null) {
                    listener.reloadCertificate();
                }
                if (!isRegistered) {
                    register();
                    isRegistered = true;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            if (listener != null) {
                listener.close();
            }
        }
    }

    /** Waits for a request, or for the time of a retry unless that is 0. Returns null once the component is deactivated. */
    private synchronized Work take(long retryMillis) throws InterruptedException {
        while (!isEnded && !isModified && !isReloadDue) {
            wait(retryMillis);
            if (retryMillis > 0) {
                break;
            }
        }
        Work next = isEnded ? null : new Work(wanted, isModified, isReloadDue);
        isModified = false;
        isReloadDue = false;
        return next;
    }

    /** Returns false if it must be retried. A retry that fails is not logged. */
    private boolean attempt(Work work) {
        try {
            apply(work.properties());
            refusal = "";
            staleReason = "";
            return true;
        } catch (RuntimeException | LinkageError e) {
            boolean isExpected = e instanceof IllegalArgumentException || e instanceof IllegalStateException;
            String failure = isExpected ? String.valueOf(e.getMessage()) : e.toString();
            boolean isFinal = e instanceof Listener.RolledBackException;
            refusal = isSwitchedOff(work.properties()) ? "" : failure;
            staleReason = isOpen()
                    ? "Listener reconfiguration failed: " + failure + "; the previous settings stay active"
                            + (isFinal ? " until the next change" : " until a retry succeeds")
                    : "";
            if (isOpen() && (work.isModified() || isFinal)) {
                LOG.error("{}", staleReason);
            } else if (work.isModified()) {
                LOG.error("Listener {} failed to start: {}", name(), failure);
            }
            return isFinal;
        }
    }

    private boolean isOpen() {
        return !address().isEmpty();
    }

    private void apply(Map<String, Object> properties) {
        ListenerSettings settings = ListenerSettingsParser.parse(pid, properties);
        if (listener == null) {
            listener = new Listener(settings, loops, gate, CERTIFICATE_INTERVAL, dataDirectory);
            listener.open();
        } else {
            listener.modify(settings);
        }
    }

    private void register() {
        Runnable registration;
        try {
            registration = registrar.register(this);
        } catch (IllegalStateException e) {
            LOG.debug("The transport stopped while listener {} was opening", name(), e);
            return;
        }
        synchronized (this) {
            if (!isEnded) {
                unregister = registration;
                return;
            }
        }
        registration.run();
    }

    private static boolean isSwitchedOff(Map<String, Object> properties) {
        try {
            return Boolean.FALSE.equals(new ValueType.Flag().convert(properties.getOrDefault("enable", true)));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    @Deactivate
    void deactivate() throws InterruptedException {
        Runnable registration;
        synchronized (this) {
            isEnded = true;
            registration = unregister;
            notifyAll();
        }
        registration.run();
        worker.join(CLOSE_MILLIS);
        if (worker.isAlive()) {
            LOG.warn("Timeout while closing listener {}: it is still reading its certificate or CRL", name());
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
    public String address() {
        return listener == null ? "" : listener.address();
    }

    @Override
    public String addressDescription() {
        return listener == null ? "" : listener.addressDescription();
    }

    @Override
    public String trouble() {
        String trouble = listener == null ? "" : listener.trouble();
        return trouble.isEmpty() && !isOpen() ? refusal : trouble;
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
    public long refusedTotal() {
        return listener == null ? 0 : listener.refusedTotal();
    }

    @Override
    public List<RefusedClient> refusedClients() {
        return listener == null ? List.of() : listener.refusedClients();
    }

    @Override
    public long evictedRefusals() {
        return listener == null ? 0 : listener.evictedRefusals();
    }

    @Override
    public boolean admitsAnybody() {
        return listener != null && listener.admitsAnybody();
    }

    @Override
    public List<AlarmSource.Condition> conditions() {
        CertificateStore certificates = listener == null ? null : listener.certificates();
        List<AlarmSource.Condition> conditions =
                new ArrayList<>(certificates == null ? List.of() : certificates.alarms(Instant.now()));
        String reason = staleReason;
        if (!reason.isEmpty()) {
            conditions.add(new AlarmSource.Condition(AlarmKind.CONFIGURATION, "listener " + name(), reason));
        }
        return conditions;
    }

    @Override
    public Optional<Instant> certificateEnd() {
        return listener == null ? Optional.empty() : listener.certificateEnd();
    }

    @Override
    public Optional<Instant> certificateStart() {
        return listener == null ? Optional.empty() : listener.certificateStart();
    }
}
