package org.rmqtt.transport.listener;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.condition.Condition;
import org.osgi.service.metatype.annotations.Designate;
import org.rmqtt.api.config.ValueType;
import org.rmqtt.api.connection.ConnectionGate;
import org.rmqtt.api.connection.ListenerInfo;
import org.rmqtt.api.connection.SessionLoops;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One listener for each factory configuration, once the broker has booted. A configuration that cannot be used is an
 * ERROR line and a {@link #trouble} when it is the first one; later ones leave the last good one in force.
 */
@Component(
        name = ListenerComponent.PID,
        service = ListenerInfo.class,
        immediate = true,
        configurationPid = ListenerComponent.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = ListenerConfig.class, factory = true)
public final class ListenerComponent implements ListenerInfo {
    /** The factory PID; the name behind the tilde is the name of the listener. */
    public static final String PID = "org.rmqtt.transport.listener";

    private static final Logger LOG = LoggerFactory.getLogger(ListenerComponent.class);
    static final Duration CERTIFICATE_INTERVAL = Duration.ofSeconds(2);
    private static final String SERVICE_PID = "service.pid";

    private final String pid;
    private final SessionLoops loops;
    private final ConnectionGate gate;

    /** Null until a configuration could be read. */
    private volatile Listener listener;

    private volatile String refusal = "";

    /**
     * Begins to listen. A listener whose configuration is wrong, whose address cannot be bound or whose certificate cannot be
     * read stays closed, says so and opens with the next change of its configuration; the others are not touched.
     */
    @Activate
    public ListenerComponent(
            Map<String, Object> properties,
            @Reference SessionLoops loops,
            @Reference ConnectionGate gate,
            @Reference(target = "(osgi.condition.id=rmqtt.boot.complete)") Condition booted) {
        pid = properties.getOrDefault(SERVICE_PID, PID).toString();
        this.loops = loops;
        this.gate = gate;
        begin(properties);
    }

    private void begin(Map<String, Object> properties) {
        try {
            listener = new Listener(ListenerSettingsParser.parse(pid, properties), loops, gate, CERTIFICATE_INTERVAL);
            refusal = "";
            listener.open();
        } catch (IllegalArgumentException e) {
            refusal = isSwitchedOff(properties) ? "" : e.getMessage();
            LOG.error("listener {} stays closed: {}", name(), e.getMessage());
        } catch (IllegalStateException e) {
            LOG.error("listener {} stays closed: {}", name(), e.getMessage());
        }
    }

    private static boolean isSwitchedOff(Map<String, Object> properties) {
        try {
            return Boolean.FALSE.equals(new ValueType.Flag().convert(properties.getOrDefault("enable", true)));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    @Modified
    void modified(Map<String, Object> properties) {
        if (listener == null) {
            begin(properties);
            return;
        }
        try {
            listener.modify(ListenerSettingsParser.parse(pid, properties));
        } catch (IllegalArgumentException | IllegalStateException e) {
            LOG.error("{}; the settings before stay in force", e.getMessage());
        }
    }

    @Deactivate
    void deactivate() {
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
    public Optional<Instant> certificateEnd() {
        return listener == null ? Optional.empty() : listener.certificateEnd();
    }
}
