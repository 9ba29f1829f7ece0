package org.rmqtt.core.broker;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.rmqtt.api.journal.TimedStore;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.core.cluster.DiskMonitor;

/** Raises the alarms for stalled and slow disks, including those of the stores that plug-ins register. */
@Component(immediate = true)
public final class DiskAlarms implements AlarmSource {
    private final DiskMonitor disks;

    /** Works for the running broker. */
    @Activate
    public DiskAlarms(@Reference BrokerHolder holder) {
        disks = holder.broker().cluster().disks();
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addStore(TimedStore store) {
        disks.add(store);
    }

    void removeStore(TimedStore store) {
        disks.remove(store);
    }

    @Override
    public List<Condition> conditions() {
        return disks.conditions();
    }
}
