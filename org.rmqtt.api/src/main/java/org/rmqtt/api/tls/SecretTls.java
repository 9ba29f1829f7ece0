package org.rmqtt.api.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.auth.x500.X500Principal;

/**
 * A TLS identity for peers that share a secret. Each instance has its own key pair and a self-signed certificate, whose subject is an HMAC
 * of the public key. A peer is trusted if that HMAC is correct; host names and clocks do not matter. Thread-safe.
 */
public final class SecretTls {
    /** Whoever can connect receives a certificate, and can test guesses of the secret against it. */
    public static final int MIN_LENGTH = 16;

    private static final int ITERATIONS = 100_000;
    private static final byte[] SALT = "rmqtt cluster TLS 1".getBytes(UTF_8);
    private static final byte[] VERSION_AND_SERIAL = HexFormat.of().parseHex("a003020102020101");
    private static final byte[] ECDSA_WITH_SHA256 = HexFormat.of().parseHex("300a06082a8648ce3d040302");
    private static final int BIT_STRING = 0x03;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;

    private final List<SecretKeySpec> macKeys = new ArrayList<>();
    private final KeyManager keyManager;

    /** Creates an identity. Blocks while it stretches the secret with PBKDF2. */
    public SecretTls(String secret) {
        this(List.of(secret));
    }

    /** Creates an identity from the first secret, and trusts those from any of them. */
    public SecretTls(List<String> secrets) {
        try {
            for (String secret : secrets) {
                macKeys.add(new SecretKeySpec(
                        SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                                .generateSecret(new PBEKeySpec(secret.toCharArray(), SALT, ITERATIONS, 256))
                                .getEncoded(),
                        "HmacSHA256"));
            }
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair keys = generator.generateKeyPair();
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            store.setKeyEntry("node", keys.getPrivate(), new char[0], new Certificate[] {certificate(keys)});
            KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(store, new char[0]);
            keyManager = factory.getKeyManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot create a TLS identity from the secret: " + e, e);
        }
    }

    /** Presents this identity, as a client or as a server. */
    public KeyManager keyManager() {
        return keyManager;
    }

    /** Accepts the identities that were created from one of its secrets, and no others. */
    public TrustManager trustManager() {
        return new Trust();
    }

    private static X500Principal subject(SecretKeySpec macKey, PublicKey key) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(macKey);
        return new X500Principal("CN=" + HexFormat.of().formatHex(mac.doFinal(key.getEncoded())));
    }

    /** RFC 5280, section 4.1. */
    private Certificate certificate(KeyPair keys) throws GeneralSecurityException {
        byte[] name = subject(macKeys.get(0), keys.getPublic()).getEncoded();
        byte[] validity = Der.value(
                Der.SEQUENCE,
                Der.value(UTC_TIME, "700101000000Z".getBytes(UTF_8)),
                Der.value(GENERALIZED_TIME, "99991231235959Z".getBytes(UTF_8)));
        byte[] content = Der.value(
                Der.SEQUENCE,
                VERSION_AND_SERIAL,
                ECDSA_WITH_SHA256,
                name,
                validity,
                name,
                keys.getPublic().getEncoded());
        Signature signer = Signature.getInstance("SHA256withECDSA");
        signer.initSign(keys.getPrivate());
        signer.update(content);
        byte[] signed =
                Der.value(Der.SEQUENCE, content, ECDSA_WITH_SHA256, Der.value(BIT_STRING, new byte[1], signer.sign()));
        return CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(signed));
    }

    /** The JDK and Netty would add host name verification to a plain {@code X509TrustManager}. */
    private final class Trust extends X509ExtendedTrustManager {
        private void check(X509Certificate[] chain) throws CertificateException {
            try {
                for (SecretKeySpec macKey : macKeys) {
                    if (MessageDigest.isEqual(
                            subject(macKey, chain[0].getPublicKey()).getEncoded(),
                            chain[0].getSubjectX500Principal().getEncoded())) {
                        return;
                    }
                }
            } catch (GeneralSecurityException e) {
                throw new CertificateException(e);
            }
            throw new CertificateException("the peer's secret does not match");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            check(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            check(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            check(chain);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
