package org.rmqtt.api.operation;

import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/** A service that raises alarms on this node. It is asked every few seconds, and must not block. */
@ConsumerType
public interface AlarmSource {
    /**
     * Something that is wrong now. The alarm lasts while a condition of the same kind and subject is reported.
     *
     * @param kind as in {@link Alarm}
     */
    record Condition(String kind, String subject, String text) {
        /** A condition of one of the broker's own kinds. */
        public Condition(AlarmKind kind, String subject, String text) {
            this(kind.id(), subject, text);
        }
    }

    /** What is wrong now. */
    List<Condition> conditions();
}
