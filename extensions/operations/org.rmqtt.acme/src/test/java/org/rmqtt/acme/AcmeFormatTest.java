package org.rmqtt.acme;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.ECPublicKeySpec;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.RecordedNetwork;
import org.rmqtt.test.support.format.Sample;

class AcmeFormatTest {
    /** The private key is 1, on the curve of new account keys. */
    private static AccountKey fixedKey() throws Exception {
        ECParameterSpec curve = ((ECPublicKey) AccountKey.create().keys().getPublic()).getParams();
        KeyFactory keys = KeyFactory.getInstance("EC");
        return new AccountKey(new KeyPair(
                keys.generatePublic(new ECPublicKeySpec(curve.getGenerator(), curve)),
                keys.generatePrivate(new ECPrivateKeySpec(BigInteger.ONE, curve))));
    }

    @FormatSample(
            file = "acme-state/state.txt",
            writers = {AcmeState.class, AccountKey.class, StateStore.class, PeerExchange.class})
    void state(Sample sample, @TempDir Path data) throws Exception {
        AcmeSettings settings = Fixtures.settings("a.example", "b.example");
        AcmeState state = new AcmeState(
                new AcmeState.Version(1000, 2000),
                fixedKey().encode(),
                settings.request(),
                Fixtures.pem(Instant.EPOCH, Duration.ofDays(1)),
                new AcmeState.Attempts("attempted", 3, 4000, "error"));
        sample.mask("(?<=BEGIN CERTIFICATE-----)[^-]+", "<base64>");
        StateStore store = new StateStore(data);
        store.merge(state);
        store.persist();
        sample.addFiles(data);
        StateStore read = new StateStore(data);
        read.load();
        assertThat(read.get()).isEqualTo(state);

        RecordedNetwork network = new RecordedNetwork(sample);
        byte[] outdated = (settings.request() + "\nCANDIDATE\n0 0\n").getBytes(UTF_8);
        PeerExchange exchange = new PeerExchange(1, store);
        exchange.join(network.as(PeerNetwork.class, outdated, 2L));
        for (PeerExchange.Role role : PeerExchange.Role.values()) {
            exchange.announce(settings, role);
            assertThat(exchange.pull().roles()).containsEntry(2L, PeerExchange.Role.CANDIDATE);
        }
        network.receive("rmqtt-acme.sync", new PeerNetwork.Question(2, outdated));
    }
}
