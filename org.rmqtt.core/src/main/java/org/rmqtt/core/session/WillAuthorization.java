package org.rmqtt.core.session;

import java.util.function.Consumer;
import org.rmqtt.api.packet.Will;

/** Decides whether the last connection of a session may still publish its will. Confined to the session's loop. */
public interface WillAuthorization {
    /** Gives the verdict at once or later, on the loop. The will of another connection is allowed. */
    void authorize(Will will, Consumer<Boolean> isAllowed);
}
