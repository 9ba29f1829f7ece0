package org.rmqtt.transport.tls;

import io.netty.handler.ssl.SslContext;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.rmqtt.api.config.FileWatch;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.api.tls.CaBundle;
import org.rmqtt.api.tls.KeyMaterial;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificates of one listener, read again when their files change. Files that cannot be used leave the one before in
 * force. Reading happens on a thread of its own, because it blocks. Thread-safe.
 */
public final class CertificateStore implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateStore.class);
    private static final int MAX_PROBLEMS = 5;

    private final String listener;
    private final TlsSettings settings;
    private final Revocations revocations;
    private final BiFunction<KeyMaterial, TlsSettings, SslContext> builder;
    private final ScheduledExecutorService watcher;
    private final Optional<EcdsaCertificate> ecdsa;
    private volatile SslContext context;
    private volatile SslContext fragmentingContext;
    private volatile X509Certificate firstToExpire;
    private volatile ClientTrust trust;
    private volatile Runnable onRevocation = () -> {};
    private volatile String certificateFailure = "";
    private volatile Optional<String> ticketProblem = Optional.empty();
    private volatile List<String> revocationProblems = List.of();
    private KeyMaterial primary;
    private List<X509Certificate> authorities;
    private final FileWatch files;

    /**
     * Reads the files and begins to watch them.
     *
     * @param listener the name of the listener, for the log
     * @param revocations those that the listener already knows
     * @param interval how often to look for changes
     * @throws IllegalStateException if a file cannot be used; the message names it
     */
    public CertificateStore(String listener, TlsSettings settings, Revocations revocations, Duration interval) {
        this(listener, settings, revocations, interval, TlsContexts::build);
    }

    /** The same with contexts of another kind, whose builder throws an {@link IllegalArgumentException} that names the file. */
    public CertificateStore(
            String listener,
            TlsSettings settings,
            Revocations revocations,
            Duration interval,
            BiFunction<KeyMaterial, TlsSettings, SslContext> builder) {
        this.builder = builder;
        this.listener = listener;
        this.settings = settings;
        this.revocations = revocations;
        this.ecdsa = Optional.ofNullable(settings.ecdsa()).map(any -> new EcdsaCertificate(listener, settings));
        this.files = new FileWatch(settings.files());
        files.markRead();
        try {
            read(true);
        } catch (IllegalArgumentException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
        reloadEcdsa();
        this.watcher = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "rmqtt-certificates-" + listener);
            thread.setDaemon(true);
            return thread;
        });
        watcher.scheduleWithFixedDelay(this::check, interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
        RevocationSource source = settings.revocations();
        if (source != null && source.file() == null) {
            long millis = source.refresh().toMillis();
            watcher.scheduleWithFixedDelay(this::refreshRevocations, millis, millis, TimeUnit.MILLISECONDS);
        }
    }

    /** What decides about the certificates of clients now. */
    public ClientTrust trust() {
        return trust;
    }

    /** Sets who is told, on any thread, that other certificates are revoked. */
    public void whenRevocationsChange(Runnable listener) {
        onRevocation = listener;
    }

    /** What is wrong with the certificate and the revocation lists now. Does not block. */
    public List<AlarmSource.Condition> alarms(Instant now) {
        List<AlarmSource.Condition> alarms = new ArrayList<>();
        String failure = certificateFailure;
        if (!failure.isEmpty()) {
            alarms.add(new AlarmSource.Condition(AlarmKind.CERTIFICATE, listener + " reload", failure));
        }
        ecdsa.flatMap(second -> second.problem(now))
                .ifPresent(text ->
                        alarms.add(new AlarmSource.Condition(AlarmKind.CERTIFICATE, listener + " ECDSA", text)));
        ticketProblem.ifPresent(
                text -> alarms.add(new AlarmSource.Condition(AlarmKind.CERTIFICATE, listener + " tickets", text)));
        List<String> problems = new ArrayList<>(revocationProblems);
        problems.addAll(revocations.expired(settings, now));
        if (!problems.isEmpty()) {
            alarms.add(new AlarmSource.Condition(AlarmKind.CERTIFICATE, listener + " CRL", describe(problems)));
        }
        return alarms;
    }

    private String describe(List<String> problems) {
        return "Listener " + listener + " has no current CRL: "
                + problems.stream().limit(MAX_PROBLEMS).collect(Collectors.joining("; "))
                + "; revoked certificates stay revoked";
    }

    private void refreshRevocations() {
        try {
            readRevocations(authorities, false);
        } catch (RuntimeException e) {
            report(List.of(e.toString()));
        }
    }

    private void report(List<String> problems) {
        if (!problems.isEmpty() && !problems.equals(revocationProblems)) {
            LOG.error("{}", describe(problems));
        }
        revocationProblems = problems;
    }

    private void readRevocations(List<X509Certificate> trusted, boolean isOpening) {
        Revocations.Result result = revocations.refresh(settings, trusted, isOpening);
        ClientTrust before = trust;
        ClientTrust fresh = new ClientTrust(trusted, result.revoked());
        trust = fresh;
        report(result.problems());
        revocations
                .expired(settings, Instant.now())
                .forEach(text -> LOG.warn("Listener {}: {}; using it anyway", listener, text));
        if (before != null && !fresh.revokesTheSameAs(before)) {
            LOG.info("Listener {} reloaded the CRL: the list of revoked certificates has changed", listener);
            onRevocation.run();
        }
    }

    /** The files that are read. */
    public TlsSettings settings() {
        return settings;
    }

    /** The context of the primary certificate. */
    public SslContext context() {
        return context;
    }

    /** The context for a new connection. */
    SslContext contextFor(ClientHello hello) {
        SslContext preferred = ecdsa.isPresent() ? ecdsa.get().contextFor(hello, Instant.now()) : null;
        if (preferred != null) {
            return preferred;
        }
        return hello.maxFragmentLength() == 0 ? context : fragmentingContext;
    }

    private X509Certificate firstServedToExpire() {
        X509Certificate first = firstToExpire;
        return ecdsa.flatMap(second -> second.firstToExpire(Instant.now()))
                .filter(second -> second.getNotAfter().before(first.getNotAfter()))
                .orElse(first);
    }

    /** When the first certificate of the chains in force ends. */
    public Instant end() {
        return firstServedToExpire().getNotAfter().toInstant();
    }

    /** When the validity of that certificate began. */
    public Instant start() {
        return firstServedToExpire().getNotBefore().toInstant();
    }

    /** Once the listener is open, a CRL that cannot be read does not keep a new certificate from being used. */
    private void read(boolean isOpening) {
        KeyMaterial own = KeyMaterial.read(settings.certificate(), settings.key(), settings.keyPassword());
        SslContext fresh = builder.apply(own, settings);
        List<X509Certificate> trusted = settings.trusted(own);
        SslContext fragmenting = TlsContexts.fragmenting(fresh, own, settings, trusted);
        readRevocations(trusted, isOpening);
        primary = own;
        authorities = trusted;
        own.warnings(Instant.now())
                .forEach(warning -> LOG.warn("Listener {}: {}: {}", listener, settings.certificate(), warning));
        if (settings.clientAuthorities() != null) {
            new CaBundle(trusted)
                    .warnings(Instant.now())
                    .forEach(warning ->
                            LOG.warn("Listener {}: {}: {}", listener, settings.clientAuthorities(), warning));
        }
        firstToExpire = own.chain().stream()
                .min(Comparator.comparing(X509Certificate::getNotAfter))
                .orElseThrow();
        context = fresh;
        fragmentingContext = fragmenting;
        ticketProblem = Optional.ofNullable(settings.ticketSecret())
                .flatMap(SessionTickets::problem)
                .map(cause -> "Listener " + listener
                        + " uses a random ticket key, so TLS sessions do not survive a restart: " + cause);
        ticketProblem.ifPresent(text -> LOG.error("{}", text));
    }

    /** On the watcher's thread. */
    private void check() {
        if (files.isDue()) {
            load();
        }
    }

    /** Reads the files again, whether or not they seem to have changed. */
    public void reload() {
        watcher.execute(this::load);
    }

    private void load() {
        files.markRead();
        try {
            read(false);
            certificateFailure = "";
            LOG.info(
                    "Listener {} reloaded the certificate {} (watched files: {})",
                    listener,
                    settings.certificate(),
                    settings.files().stream().map(Path::toString).distinct().collect(Collectors.joining(", ")));
        } catch (RuntimeException e) {
            certificateFailure = "Listener " + listener + " failed to reload the certificate: " + e.getMessage()
                    + "; the previous certificate stays active";
            LOG.error("{}", certificateFailure);
            refreshRevocations();
        }
        reloadEcdsa();
    }

    private void reloadEcdsa() {
        ecdsa.ifPresent(second -> second.reload(primary, authorities));
    }

    @Override
    public void close() {
        watcher.shutdownNow();
    }
}
