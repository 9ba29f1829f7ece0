package org.rmqtt.auth.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.http.HttpClient;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.metatype.annotations.Designate;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.http.HttpCalls;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.api.security.support.Placeholder;
import org.rmqtt.api.security.support.SecurityServices;
import org.rmqtt.api.security.support.ServerOutage;
import org.rmqtt.api.security.support.SlowChecks;
import org.rmqtt.api.tls.ClientTls;
import org.rmqtt.api.tls.KeyMaterial;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code rmqtt-auth-http}. What is under way when it stops or gets other settings is still answered; its threads end by themselves. */
@Component(
        name = HttpAuth.PID,
        service = {PluginFigures.class, AlarmSource.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = HttpConfig.class)
public final class HttpAuth implements Authenticator, Authorizer, PluginFigures, AlarmSource {
    static final String PID = "org.rmqtt.auth.http";
    private static final String NAME = "rmqtt-auth-http";
    private static final Logger LOG = LoggerFactory.getLogger(HttpAuth.class);
    private static final String SILENT = "no valid response from the HTTP service of rmqtt-auth-http";

    private final SecurityServices services;
    private final ScheduledExecutorService thread = SlowChecks.threads(NAME, 1);

    /** The HTTP client looks names up on these, which must not delay a deadline. */
    private final Executor exchanges = SlowChecks.threads(NAME + "-exchange", 4);

    private final AuthFigures tally = new AuthFigures();

    /** Null until there have been settings that can be used. */
    private volatile Setup setup;

    /** A service is null if it has no URL. Each has its own places, so that a storm of connects holds no publisher. */
    private record Setup(HttpConfig config, Service logins, Service rights) {}

    /** Reads the settings and begins to answer. */
    @Activate
    public HttpAuth(BundleContext context, Map<String, Object> properties) {
        services = new SecurityServices(context, NAME, this);
        modified(properties);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        services.configure(() -> {
            HttpConfig config = new Settings(PID).as(HttpConfig.class, properties);
            HttpClient http = HttpCalls.client()
                    .executor(exchanges)
                    .connectTimeout(ConfigValues.parseDuration(config.http__timeout()))
                    .sslContext(tls(config))
                    .build();
            Function<RequestForm, Service> service = form -> new Service(form, http, config, thread, tally);
            setup = new Setup(
                    config,
                    RequestForm.of(
                                    "http_auth_req",
                                    config.http__auth__req_url(),
                                    config.http__auth__req_method(),
                                    properties)
                            .map(service)
                            .orElse(null),
                    RequestForm.of(
                                    "http_acl_req",
                                    config.http__acl__req_url(),
                                    config.http__acl__req_method(),
                                    properties)
                            .map(service)
                            .orElse(null));
            if (setup.logins == null && setup.rights == null) {
                LOG.warn("Plug-in {} has no effect: neither http_auth_req.url nor http_acl_req.url is set", NAME);
            }
            return config.priority();
        });
    }

    private SSLContext tls(HttpConfig config) {
        Path certificate = services.file(config.tls_cert());
        KeyMaterial own = certificate == null
                ? null
                : KeyMaterial.read(
                        certificate,
                        Objects.requireNonNullElse(services.file(config.tls_key()), certificate),
                        config.tls_key__password());
        return ClientTls.context(services.file(config.tls_ca()), own);
    }

    @Deactivate
    void deactivate() {
        services.close();
    }

    @Override
    public boolean looksAtAnonymous() {
        return setup == null || setup.config.ask__anonymous();
    }

    @Override
    public CompletionStage<AuthDecision> authenticate(ClientInfo client, byte[] password) {
        Setup now = setup;
        if (now == null || now.logins == null) {
            return CompletableFuture.completedFuture(now == null ? AuthDecision.UNAVAILABLE : AuthDecision.UNKNOWN);
        }
        boolean denies = now.config.deny__if__error();
        try {
            String text = password == null
                    ? ""
                    : UTF_8.newDecoder().decode(ByteBuffer.wrap(password)).toString();
            return now.logins.ask(
                    client,
                    Map.of(Placeholder.PASSWORD, text),
                    answer -> answer.decision(client, now.config, now.logins.seesUsername()),
                    // the next plug-in would admit the client without the restrictions that could not be read
                    hasInvalidMember -> denies || hasInvalidMember ? refusal(now.logins) : AuthDecision.UNKNOWN);
        } catch (CharacterCodingException e) {
            return CompletableFuture.completedFuture(
                    denies ? AuthDecision.BAD_CREDENTIALS : AuthDecision.stranger(client));
        }
    }

    private static AuthDecision refusal(Service logins) {
        return logins.isDown() ? AuthDecision.OUTAGE : AuthDecision.UNAVAILABLE;
    }

    @Override
    public Stance stance(ClientInfo client, Action action) {
        return setup != null && setup.rights == null ? Stance.ABSTAINS : Stance.DECIDES;
    }

    @Override
    public Verdict authorize(ClientInfo client, Action action, String topic, QoS qos, boolean retain) {
        Setup now = setup;
        if (now == null || now.rights == null) {
            return now == null ? new Verdict.Unavailable(SILENT, true) : new Verdict.Abstain(Verdict.UNTIL_CHANGE);
        }
        boolean disconnect = now.config.disconnect__if__pub__rejected();
        // MQTT 3 would acknowledge a message that nobody has forbidden, and that is lost
        boolean cannotBeTold = !client.version().isV5() && qos != QoS.AT_MOST_ONCE;
        return Verdict.later(now.rights.ask(
                client,
                Map.of(
                        Placeholder.ACCESS,
                        action == Action.SUBSCRIBE ? "1" : "2",
                        Placeholder.ACTION,
                        action == Action.SUBSCRIBE ? "subscribe" : "publish",
                        Placeholder.TOPIC,
                        topic,
                        Placeholder.QOS,
                        Integer.toString(qos.value()),
                        Placeholder.RETAIN,
                        Boolean.toString(retain)),
                answer -> answer.verdict(disconnect),
                _ -> now.config.deny__if__error()
                        ? new Verdict.Unavailable(SILENT, disconnect || cannotBeTold)
                        : Verdict.ABSTAIN));
    }

    @Override
    public List<Condition> conditions() {
        String failures = Stream.ofNullable(setup)
                .flatMap(now -> Stream.of(now.logins, now.rights))
                .filter(Objects::nonNull)
                .flatMap(service -> service.outage().stream())
                .collect(Collectors.joining("; "));
        return failures.isEmpty() ? List.of() : List.of(ServerOutage.alarm(NAME, failures));
    }

    @Override
    public String plugin() {
        return NAME;
    }

    @Override
    public Map<String, Long> counters() {
        return tally.counters();
    }

    @Override
    public Map<String, Long> gauges() {
        return Map.of("auth.http.open", tally.open().sum());
    }
}
