package org.rmqtt.acme;

import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;
import org.rmqtt.api.tls.ClientTls;
import org.shredzone.acme4j.AccountBuilder;
import org.shredzone.acme4j.Authorization;
import org.shredzone.acme4j.Certificate;
import org.shredzone.acme4j.Login;
import org.shredzone.acme4j.Order;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.RenewalInfo;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.Status;
import org.shredzone.acme4j.challenge.Http01Challenge;
import org.shredzone.acme4j.connector.Resource;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeRateLimitedException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.shredzone.acme4j.toolbox.AcmeUtils;

/**
 * Speaks ACME (RFC 8555) through acme4j.
 *
 * @param files resolves a file name of the settings
 */
record AcmeClient(Function<String, Path> files) implements Authority {
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(2);

    /** Many devices support only RSA. */
    private static final int RSA_BITS = 2048;

    private BoundedProvider provider(AcmeSettings settings) {
        Path trusted = settings.caCertificate().isBlank() ? null : files.apply(settings.caCertificate());
        return new BoundedProvider(ClientTls.context(trusted, null));
    }

    @Override
    public String order(AcmeSettings settings, AcmeState state)
            throws AcmeException, GeneralSecurityException, IOException, InterruptedException {
        BoundedProvider provider = provider(settings);
        try {
            return order(provider, settings, state);
        } catch (AcmeException e) {
            Optional<Instant> retryAfter = provider.retryAfter();
            throw retryAfter.isPresent() ? new RetryLaterException(e, retryAfter.get()) : e;
        }
    }

    private static String order(BoundedProvider provider, AcmeSettings settings, AcmeState state)
            throws AcmeException, GeneralSecurityException, IOException, InterruptedException {
        AccountBuilder account = new AccountBuilder()
                .agreeToTermsOfService()
                .useKeyPair(AccountKey.parse(state.account()).keys());
        if (!settings.email().isEmpty()) {
            account.addEmail(settings.email());
        }
        Order order =
                create(provider, account.createLogin(new Session(settings.directory(), provider)), settings, state);
        for (Authorization authorization : order.getAuthorizations()) {
            if (authorization.getStatus() != Status.VALID) {
                validate(authorization);
            }
        }
        require(order.waitUntilReady(STEP_TIMEOUT) == Status.READY, "the CA rejected the order", order.getError());

        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(RSA_BITS);
        KeyPair keys = generator.generateKeyPair();
        order.execute(X509Encoding.signingRequest(settings.hosts(), keys));
        require(order.waitForCompletion(STEP_TIMEOUT) == Status.VALID, "the CA rejected the CSR", order.getError());
        return pem(order.getCertificate(), keys);
    }

    /** A CA with ARI exempts an order from its rate limits if it names the certificate that it replaces. */
    private static Order create(BoundedProvider provider, Login login, AcmeSettings settings, AcmeState state)
            throws AcmeException {
        if (state.request().equals(settings.request())
                && login.getSession().resourceUrlOptional(Resource.RENEWAL_INFO).isPresent()) {
            try {
                return login.newOrder()
                        .domains(settings.hosts())
                        .replaces(X509Encoding.renewalId(state.certificate()))
                        .create();
            } catch (AcmeServerException e) {
                if (e instanceof AcmeRateLimitedException
                        || provider.retryAfter().isPresent()) {
                    throw e;
                }
                // an unfinished order may have replaced it already
            }
        }
        return login.newOrder().domains(settings.hosts()).create();
    }

    private static void validate(Authorization authorization) throws AcmeException, InterruptedException {
        String host = authorization.getIdentifier().getValue();
        Http01Challenge challenge = authorization
                .findChallenge(Http01Challenge.class)
                .orElseThrow(() -> new AcmeException("the CA offers no HTTP-01 challenge for " + host));
        if (challenge.getStatus() == Status.PENDING) {
            challenge.trigger();
        }
        require(
                challenge.waitForCompletion(STEP_TIMEOUT) == Status.VALID,
                "the HTTP-01 challenge on port 80 of " + host + " failed",
                challenge.getError());
    }

    private static String pem(Certificate certificate, KeyPair keys) throws AcmeException, IOException {
        certificate.download();
        require(
                Arrays.equals(
                        certificate.getCertificate().getPublicKey().getEncoded(),
                        keys.getPublic().getEncoded()),
                "the CA issued a certificate for another key",
                Optional.empty());
        StringWriter pem = new StringWriter();
        certificate.writeCertificate(pem);
        AcmeUtils.writeToPem(keys.getPrivate().getEncoded(), AcmeUtils.PemLabel.PRIVATE_KEY, pem);
        return pem.toString();
    }

    private static void require(boolean isValid, String failure, Optional<Problem> problem) throws AcmeException {
        if (!isValid) {
            throw new AcmeException(failure + problem.map(each -> ": " + each).orElse(""));
        }
    }

    @Override
    public Advice advice(AcmeSettings settings, AcmeState state) throws AcmeException, IOException {
        Session session = new Session(settings.directory(), provider(settings));
        Optional<URL> base = session.resourceUrlOptional(Resource.RENEWAL_INFO);
        if (base.isEmpty()) {
            return new Advice(Optional.empty(), Optional.empty());
        }
        URL url = URI.create(base.get().toString().replaceFirst("/$", "") + "/"
                        + X509Encoding.renewalId(state.certificate()))
                .toURL();
        // the request is not signed, so the login's account URL is never used
        RenewalInfo info =
                session.login(url, AccountKey.parse(state.account()).keys()).bindRenewalInfo(url);
        Optional<Instant> retryAfter = info.fetch();
        RenewalSchedule.Window window =
                new RenewalSchedule.Window(info.getSuggestedWindowStart(), info.getSuggestedWindowEnd());
        require(window.end().isAfter(window.start()), "the suggested window is empty", Optional.empty());
        return new Advice(Optional.of(window), retryAfter);
    }
}
