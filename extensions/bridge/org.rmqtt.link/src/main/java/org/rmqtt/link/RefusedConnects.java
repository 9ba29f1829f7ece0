package org.rmqtt.link;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.api.tenant.Tenant;

/** The last CONNECT that this node has refused for each granted link. Thread-safe. */
final class RefusedConnects implements BrokerListener {

    private static final int MAX_CHARS = 300;

    private final Predicate<String> isGranted;
    private final Map<String, String> byName = new ConcurrentHashMap<>();

    RefusedConnects(Predicate<String> isGranted) {
        this.isGranted = isGranted;
    }

    @Override
    public void onEvent(BrokerEvent event) {
        if (event instanceof BrokerEvent.ConnectRefused refused) {
            String name = GrantGate.nameOf(Tenant.localView(refused.client()).clientId());
            if (isGranted.test(name)) {
                // without the port, which would change the alarm at each retry
                String host = refused.client().connection().remote().getHostString();
                String text = "its last connection, from " + host + ", was refused: " + refused.detail();
                byName.put(
                        name,
                        text.substring(0, Math.min(text.length(), MAX_CHARS)).replaceAll("\\p{Cntrl}", " "));
            }
        }
    }

    /** Empty if there has been none since {@link #forget}. */
    String last(String name) {
        return byName.getOrDefault(name, "");
    }

    void forget(String name) {
        byName.remove(name);
    }
}
