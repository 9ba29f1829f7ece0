package org.rmqtt.core.broker;

import java.util.Hashtable;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.condition.Condition;
import org.rmqtt.api.broker.BootGate;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Gatekeeper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Registers the condition that listeners wait for. */
@Component(immediate = true)
public final class BootGateComponent implements BootGate {
    private static final Logger LOG = LoggerFactory.getLogger(BootGateComponent.class);

    private final BundleContext context;
    private final BrokerHolder holder;
    private final RuntimeService runtime;
    private boolean opened;

    /** Present once the listeners have opened early. */
    private Optional<ServiceRegistration<?>> refusal = Optional.empty();

    private Optional<ServiceRegistration<?>> condition = Optional.empty();

    /** The gate lives as long as its broker, whoever uses it. */
    @Activate
    public BootGateComponent(BundleContext context, @Reference BrokerHolder holder, @Reference RuntimeService runtime) {
        this.context = context;
        this.holder = holder;
        this.runtime = runtime;
    }

    @Override
    public BrokerRuntime runtime() {
        return runtime.runtime();
    }

    @Override
    public void recovered() {
        runtime.register();
    }

    @Override
    public synchronized void open(Set<String> waiting) {
        // A shutdown stops the plug-ins that the start waits for, which also ends that wait.
        if (!opened && !holder.broker().isShuttingDown()) {
            opened = true;
            if (!waiting.isEmpty()) {
                holder.broker().cluster().waitForCluster(true);
            }
            holder.broker().begin();
            refusal.ifPresentOrElse(ServiceRegistration::unregister, this::registerCondition);
            refusal = Optional.empty();
        }
    }

    @Override
    public synchronized void listen() {
        if (!opened && refusal.isEmpty()) {
            LOG.info(
                    "Waiting for the other nodes of a new cluster; opening the listeners and refusing clients until it has formed");
            refusal = Optional.of(context.registerService(
                    new String[] {Gatekeeper.class.getName(), Readiness.class.getName()}, new Refusal(), null));
            registerCondition();
        }
    }

    private void registerCondition() {
        Hashtable<String, Object> properties = new Hashtable<>();
        properties.put(Condition.CONDITION_ID, CONDITION_ID);
        condition = Optional.of(context.registerService(Condition.class, Condition.INSTANCE, properties));
    }

    /** The listeners of the next broker must wait for its plug-ins again. */
    @Deactivate
    synchronized void deactivate() {
        opened = true;
        condition.ifPresent(ServiceRegistration::unregister);
        refusal.ifPresent(ServiceRegistration::unregister);
    }

    /** Keeps clients out and the node unready, as closed listeners would. */
    private static final class Refusal implements Gatekeeper, Readiness {
        @Override
        public Optional<AuthDecision.Deny> bars(ClientInfo client) {
            return Optional.of(new AuthDecision.Deny(ReasonCode.SERVER_UNAVAILABLE, trouble()));
        }

        @Override
        public String plugin() {
            return ADMISSION;
        }

        @Override
        public CompletionStage<Void> ready() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public String trouble() {
            return "the node is waiting for its first cluster";
        }
    }
}
