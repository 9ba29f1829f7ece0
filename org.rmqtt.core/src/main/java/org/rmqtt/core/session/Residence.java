package org.rmqtt.core.session;

/** Where a session is, seen from one session object on one node. */
enum Residence {
    /** This node is the new primary, and waits for the content from a replica. Messages are held, and their publishers wait. */
    RECOVERING,

    /** The session is here, with its content. */
    RESIDENT,

    /** Another node is the primary; the content has become a replica. */
    SURRENDERED,

    /** The content has moved to another node of a broadcast cluster. */
    TRANSFERRED,

    /** The session has ended. */
    ENDED;

    /** Whether the session object is no longer used. */
    boolean isFinal() {
        return this != RECOVERING && this != RESIDENT;
    }

    boolean mayBecome(Residence next) {
        return switch (this) {
            case RECOVERING -> next == RESIDENT || next == SURRENDERED || next == ENDED;
            case RESIDENT -> next.isFinal();
            case SURRENDERED, TRANSFERRED, ENDED -> false;
        };
    }
}
