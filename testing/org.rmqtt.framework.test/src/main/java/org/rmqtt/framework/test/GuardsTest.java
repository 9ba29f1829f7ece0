package org.rmqtt.framework.test;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Hashtable;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Bundle;
import org.osgi.framework.ServiceRegistration;
import org.rmqtt.api.access.AccessControl;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.Verdict;

/** A security plug-in is replaced while a client does what it forbids. */
class GuardsTest {
    private static ServiceRegistration<Authorizer> guard() {
        Authorizer rule =
                (client, action, topic, qos, retain) -> topic.equals("guarded") ? Verdict.DENY : Verdict.ABSTAIN;
        return Framework.context()
                .registerService(Authorizer.class, rule, new Hashtable<>(Map.of(AccessControl.GUARDS, true)));
    }

    @Test
    void nobodyGetsPastAPluginThatIsUpdated() throws Exception {
        ServiceRegistration<Authorizer> registration = guard();
        try (Wire wire = new Wire(Framework.port())) {
            assertEquals(0, wire.connect("guarded", true, null, null));
            AtomicInteger rounds = new AtomicInteger();
            FutureTask<Void> tries = new FutureTask<>(() -> {
                for (int i = 0; rounds.get() < 30; i++) {
                    assertEquals(0x87, wire.publish("guarded", ""));
                    assertEquals(0x10, wire.publish("free/" + i, ""));
                }
                return null;
            });
            new Thread(tries).start();
            Bundle acl = Framework.bundle("org.rmqtt.acl");
            while (rounds.incrementAndGet() < 30) {
                registration.unregister();
                acl.stop();
                acl.start();
                registration = guard();
            }
            tries.get();
        } finally {
            registration.unregister();
            Framework.with(AccessControl.class, access -> {
                access.dismiss("org.rmqtt.framework.test");
                return null;
            });
        }
    }
}
