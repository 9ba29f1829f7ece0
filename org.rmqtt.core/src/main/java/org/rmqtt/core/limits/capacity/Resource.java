package org.rmqtt.core.limits.capacity;

/** What a node reports a {@link Capacity} for. */
public sealed interface Resource {
    /** The queue of a client, as a member of the shared group with this filter. */
    record GroupMember(String clientId, String filter) implements Resource {}

    /** The session storage of the reporting node. */
    record Storage() implements Resource {}
}
