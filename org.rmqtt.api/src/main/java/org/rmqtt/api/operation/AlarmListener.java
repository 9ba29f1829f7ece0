package org.rmqtt.api.operation;

import org.osgi.annotation.versioning.ConsumerType;

/** A service that is told when an alarm of this node begins and when it ends. */
@ConsumerType
public interface AlarmListener {
    /** One call at a time, on no loop; it must not block. */
    void onAlarm(Alarm alarm);
}
