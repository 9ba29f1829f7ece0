package org.rmqtt.core.broker;

import java.util.Hashtable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleListener;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.condition.Condition;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.host.NodeControl;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.core.recovery.JournalSupervisor;

/**
 * Binds the journal of a plug-in to the running broker, and tells an explicit change to memory only from a journal that is absent.
 * Listeners wait until the journal is recovered.
 */
@Component(
        service = {},
        immediate = true)
public final class JournalComponent implements Readiness {
    private static final String PLUGIN = "rmqtt-session-storage";

    private final Broker broker;
    private final BundleContext context;
    private final ScheduledExecutorService thread;
    private final JournalSupervisor supervisor;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final BundleListener bundles = event -> updateRequirement();

    // guarded by this
    private ServiceRegistration<Readiness> readiness;
    private boolean isEnabled;
    /** What the plug-in has said last; it holds during an update. */
    private boolean isRam;
    /** The bundle that has offered the last journal, or null. It is expected back while it is marked as started. */
    private Bundle provider;

    /** Works for the running broker. */
    @Activate
    public JournalComponent(@Reference BrokerHolder holder, BundleContext context) {
        this.broker = holder.broker();
        this.context = context;
        this.thread = broker.env().newExecutor("rmqtt-journal-open", 1);
        this.supervisor =
                new JournalSupervisor(broker.journal(), broker.nodeDelivery().journal(), thread);
        supervisor.opened().thenAccept(ready::complete);
        broker.journal().restartRequest().thenRunAsync(this::restartNode, thread);
        context.addBundleListener(bundles);
    }

    @Deactivate
    synchronized void deactivate() {
        context.removeBundleListener(bundles);
        thread.shutdown();
        if (readiness != null) {
            readiness.unregister();
        }
    }

    /** Not before a storage plug-in shows up: a broker that has none must not wait for it. */
    private synchronized void registerReadiness() {
        if (readiness == null) {
            readiness = context.registerService(Readiness.class, this, new Hashtable<>());
        }
    }

    private void restartNode() {
        if (!isShuttingDown()) {
            Host.control(context, NodeControl::restart);
        }
    }

    private boolean isShuttingDown() {
        return CoreBundle.isStopping(context);
    }

    private synchronized void updateRequirement() {
        if (!isShuttingDown()) {
            supervisor.setRequired((isEnabled && !isRam) || (provider != null && LogBinding.isToRun(provider)));
        }
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            target = "(" + Condition.CONDITION_ID + "=" + PluginRegistry.CONDITION + PLUGIN + ")")
    synchronized void setEnabled(Condition condition) {
        isEnabled = true;
        registerReadiness();
        updateRequirement();
    }

    synchronized void unsetEnabled(Condition condition) {
        isEnabled = false;
        updateRequirement();
        if (!isShuttingDown()) {
            ready.complete(null);
        }
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            target = "(" + Condition.CONDITION_ID + "=" + Journal.TYPE_CONDITION + ")")
    synchronized void setStorageType(ServiceReference<Condition> type) {
        registerReadiness();
        isRam = Boolean.TRUE.equals(type.getProperty("ram"));
        if (isRam) {
            provider = provider == type.getBundle() ? null : provider;
            ready.complete(null);
        }
        updateRequirement();
    }

    void unsetStorageType(ServiceReference<Condition> type) {
        // it holds until the plug-in says otherwise
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void setJournal(Journal journal, ServiceReference<Journal> reference) {
        synchronized (this) {
            provider = reference.getBundle();
            registerReadiness();
        }
        supervisor.offer(journal);
    }

    /** The journal works until this returns. At a shutdown, clients are disconnected first, so that their last state is persisted. */
    void unsetJournal(Journal journal) {
        if (isShuttingDown()) {
            broker.closeClients(ReasonCode.SERVER_SHUTTING_DOWN);
        }
        updateRequirement();
        supervisor.withdraw(journal);
    }

    @Override
    public String plugin() {
        return PLUGIN;
    }

    @Override
    public CompletionStage<Void> ready() {
        return ready;
    }

    @Override
    public String trouble() {
        String stall = broker.cluster().disks().journalStall();
        return stall.isEmpty() ? supervisor.trouble() : stall;
    }

    @Override
    public boolean servesClients() {
        return broker.cluster().disks().journalStall().isEmpty() && supervisor.servesClients();
    }
}
