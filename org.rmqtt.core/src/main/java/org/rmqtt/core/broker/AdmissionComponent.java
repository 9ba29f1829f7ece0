package org.rmqtt.core.broker;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.core.client.AdmissionWatch;

/** Reports a node that refuses all clients: as not ready if no client can be the cause, and otherwise with an alarm. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE)
public final class AdmissionComponent implements AlarmSource, Readiness {
    private final Broker broker;

    /** Reports on the running broker. */
    @Activate
    public AdmissionComponent(@Reference BrokerHolder holder) {
        broker = holder.broker();
    }

    private Optional<String> outage(boolean isNodeFailure) {
        return broker.gate()
                .admissions()
                .outage(broker.env().nanoTime())
                .filter(outage -> outage.isNodeFailure() == isNodeFailure)
                .map(AdmissionWatch.Outage::text);
    }

    @Override
    public List<AlarmSource.Condition> conditions() {
        return Stream.concat(
                        outage(false)
                                .map(text -> new AlarmSource.Condition(AlarmKind.LISTENERS, ADMISSION, text))
                                .stream(),
                        broker
                                .stateMeter()
                                .alarm()
                                .map(text -> new AlarmSource.Condition(AlarmKind.MEMORY, "state", text))
                                .stream())
                .toList();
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
        Set<String> awaited = broker.hooks().awaitedBundles();
        return awaited.isEmpty()
                ? outage(true).orElse("")
                : "clients are refused while a security plug-in is not running: " + String.join(", ", awaited);
    }
}
