package org.rmqtt.api.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrivateKeysTest {
    private static PrivateKey read(String type, byte[] der) throws GeneralSecurityException {
        return PrivateKeys.read(new KeyFile.Block(type, "", der), "");
    }

    /** The size of an RSA key does not matter here, and the default one takes seconds. */
    private static KeyPair generate(String algorithm) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        if (algorithm.equals("RSA")) {
            generator.initialize(1024);
        }
        return generator.generateKeyPair();
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC", "Ed25519"})
    void readsPkcs8(String algorithm) throws GeneralSecurityException {
        KeyPair pair = generate(algorithm);

        assertThat(read("PRIVATE KEY", pair.getPrivate().getEncoded())).isEqualTo(pair.getPrivate());
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC", "Ed25519", "DSA"})
    void knowsWhichPublicKeyIsItsOwn(String algorithm) throws GeneralSecurityException {
        KeyPair pair = generate(algorithm);

        assertThat(PrivateKeys.isPair(pair.getPrivate(), pair.getPublic())).isTrue();
        assertThat(PrivateKeys.isPair(pair.getPrivate(), generate(algorithm).getPublic()))
                .isFalse();
        String other = algorithm.equals("RSA") ? "EC" : "RSA";
        assertThat(PrivateKeys.isPair(pair.getPrivate(), generate(other).getPublic()))
                .isFalse();
    }

    @Test
    void readsPkcs1() throws GeneralSecurityException {
        KeyPair pair = generate("RSA");
        byte[] pkcs8 = pair.getPrivate().getEncoded();
        // a 2048 bit key: 26 bytes of PKCS#8 come before the PKCS#1 structure
        byte[] pkcs1 = Arrays.copyOfRange(pkcs8, 26, pkcs8.length);

        assertThat(read("RSA PRIVATE KEY", pkcs1)).isEqualTo(pair.getPrivate());
    }

    @Test
    void readsSec1() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        KeyPair pair = generator.generateKeyPair();
        ECPrivateKey own = (ECPrivateKey) pair.getPrivate();
        byte[] sec1 =
                HexFormat.of().parseHex("30310201010420" + "%064x".formatted(own.getS()) + "A00A06082A8648CE3D030107");

        ECPrivateKey read = (ECPrivateKey) read("EC PRIVATE KEY", sec1);

        assertThat(read.getS()).isEqualTo(own.getS());
        assertThat(read.getParams()).isEqualTo(own.getParams());
    }

    @Test
    void refusesWhatIsNoKeyWithoutTellingIt() {
        assertThatThrownBy(() -> read("PRIVATE KEY", new byte[] {1, 2, 3}))
                .isInstanceOf(GeneralSecurityException.class)
                .hasMessageContaining("unsupported private key algorithm");
        assertThatThrownBy(() -> read("EC PRIVATE KEY", new byte[] {0x30, 1, 2}))
                .hasMessageContaining("curve");
    }
}
