package org.rmqtt.transport.listener;

import java.util.function.Predicate;
import org.rmqtt.api.security.Network;

/** Checks that a setting is an IP address or network. The exception says why it is not. */
final class IsNetwork implements Predicate<String> {
    @Override
    public boolean test(String text) {
        Network.parse(text);
        return true;
    }
}
