package org.rmqtt.itest.plugins;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Gatekeeper;

/** The classes of the plug-ins that are updated in PluginUpdateIT. Each is copied into a jar by itself. */
final class UpdatedPlugins {
    private UpdatedPlugins() {}

    /** An activator that registers an authenticator, and then fails. */
    public static final class FailingActivator implements BundleActivator {
        @Override
        public void start(BundleContext context) {
            Authenticator abstains = (client, password) -> CompletableFuture.completedFuture(AuthDecision.UNKNOWN);
            context.registerService(Authenticator.class, abstains, null);
            throw new IllegalStateException("no directory");
        }

        @Override
        public void stop(BundleContext context) {}
    }

    /** An activator that waits until it is interrupted. */
    public static final class WaitingActivator implements BundleActivator {
        @Override
        public void start(BundleContext context) throws InterruptedException {
            new CountDownLatch(1).await();
        }

        @Override
        public void stop(BundleContext context) {}
    }

    /** An activator or a component that ignores interrupts, as a socket does, until the file {@code release} exists. */
    public static final class Stuck implements BundleActivator, Gatekeeper {
        /** Blocks. */
        public Stuck() {
            while (!Files.exists(Path.of("release"))) {
                boolean unused = Thread.interrupted();
                LockSupport.parkNanos(50_000_000);
            }
        }

        @Override
        public void start(BundleContext context) {}

        @Override
        public void stop(BundleContext context) {}

        @Override
        public Optional<AuthDecision.Deny> bars(ClientInfo client) {
            return Optional.empty();
        }
    }

    /** Refuses the client id {@code intruder}. */
    public static final class Guard implements Gatekeeper {
        @Override
        public Optional<AuthDecision.Deny> bars(ClientInfo client) {
            return client.clientId().equals("intruder")
                    ? Optional.of(new AuthDecision.Deny(ReasonCode.BANNED, "intruder"))
                    : Optional.empty();
        }
    }

    /** Prints the modules that Jackson finds with {@code ServiceLoader}, during activation and on a thread of its own. */
    public static final class JacksonUser {
        /** Activates. */
        public JacksonUser() {
            print("activation");
            new Thread(() -> print("thread")).start();
        }

        private static void print(String where) {
            System.out.println("Modules in " + where + ": "
                    + new ObjectMapper().findAndRegisterModules().getRegisteredModuleIds());
        }
    }

    /** Has the version of its bundle as its name. */
    public static final class VersionModule extends SimpleModule {
        private static final long serialVersionUID = 1L;

        /** For {@code ServiceLoader}. */
        public VersionModule() {
            super(FrameworkUtil.getBundle(VersionModule.class).getVersion().toString());
        }
    }
}
