package org.rmqtt.oidc;

import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Function;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.metatype.annotations.Designate;
import org.rmqtt.api.config.ConfigFile;
import org.rmqtt.api.login.IdentityProvider;
import org.rmqtt.api.login.LoginException;
import org.rmqtt.api.login.Operator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The plug-in {@code rmqtt-oidc}. It contacts the provider only while somebody signs in. */
@Component(name = Oidc.PID, immediate = true)
@Designate(ocd = OidcConfig.class)
public final class Oidc implements IdentityProvider {
    static final String PID = "org.rmqtt.oidc";

    private static final Logger LOG = LoggerFactory.getLogger(Oidc.class);

    private final Function<String, Path> files;
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> {
        Thread thread = new Thread(task, "rmqtt-oidc");
        thread.setDaemon(true);
        return thread;
    });
    private volatile CodeFlow flow;

    /** Fails if a required key is not set. */
    @Activate
    public Oidc(BundleContext context, Map<String, Object> properties) {
        String mainFile = context.getProperty("rmqtt.config.file");
        files = name -> ConfigFile.beside(mainFile, name);
        timer.setRemoveOnCancelPolicy(true);
        flow = configure(properties);
    }

    private CodeFlow configure(Map<String, Object> properties) {
        OidcSettings settings = OidcSettings.of(properties, files);
        LOG.info("Single sign-on uses the OpenID Connect issuer {}", settings.issuer());
        return new CodeFlow(settings, new ProviderClient(settings, timer));
    }

    @Modified
    void modified(Map<String, Object> properties) {
        try {
            flow = configure(properties);
        } catch (IllegalArgumentException e) {
            LOG.error("Configuration rejected, the previous settings remain in effect: {}", e.getMessage());
        }
    }

    /** The deadlines of requests in flight still fire, so that their threads return. */
    @Deactivate
    void deactivate() {
        timer.shutdown();
    }

    @Override
    public String name() {
        return "oidc";
    }

    @Override
    public URI begin(Attempt attempt) throws LoginException {
        return flow.begin(attempt);
    }

    @Override
    public Operator finish(Attempt attempt, Map<String, String> parameters) throws LoginException {
        return flow.finish(attempt, parameters);
    }
}
