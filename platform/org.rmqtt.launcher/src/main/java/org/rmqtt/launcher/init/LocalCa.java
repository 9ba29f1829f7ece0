package org.rmqtt.launcher.init;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/** A new CA and a server certificate from it, as PEM. The JDK has no API that issues certificates, so its keytool does. */
record LocalCa(String caCertificate, String caKey, String certificate, String key) {
    /** The key store exists only in a private directory, for a moment. */
    private static final String STORE_PASSWORD = "temporary";

    static LocalCa issue(List<String> names, Path privateDirectory) throws IOException, InterruptedException {
        Path file = privateDirectory.resolve("keys.p12");
        generate(file, "ca", "RMQTT local CA", "-validity 3650 -ext bc:c -ext ku:c=keyCertSign,cRLSign");
        // BearSSL and Mbed TLS 2 compare an address only with the DNS names, in which keytool allows no colon
        String alternatives = Stream.concat(
                        names.stream().map(name -> (name.matches("[\\d.]+|.*:.*") ? "ip:" : "dns:") + name),
                        names.stream().filter(name -> name.matches("[\\d.]+")).map(address -> "dns:" + address))
                .collect(joining(","));
        // Apple's clients reject a longer validity
        generate(
                file,
                "server",
                "RMQTT broker",
                "-validity 825 -signer ca -ext eku=serverAuth -ext san=" + alternatives);
        try {
            KeyStore store = KeyStore.getInstance(file.toFile(), STORE_PASSWORD.toCharArray());
            return new LocalCa(
                    certificate(store, "ca"), key(store, "ca"), certificate(store, "server"), key(store, "server"));
        } catch (GeneralSecurityException e) {
            throw new IOException("failed to read the new certificates: " + e, e);
        }
    }

    private static void generate(Path file, String alias, String subject, String options)
            throws IOException, InterruptedException {
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        List<String> command =
                new ArrayList<>(List.of(keytool, "-keystore", file.toString(), "-dname", "CN=" + subject));
        // many devices support no other algorithms
        String common =
                "-J-XX:TieredStopAtLevel=1 -genkeypair -keyalg RSA -keysize 2048 -sigalg SHA256withRSA -startdate -1d";
        command.addAll(List.of(
                (common + " -storepass " + STORE_PASSWORD + " -alias " + alias + " " + options).split(" ", -1)));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), Charset.defaultCharset());
        if (process.waitFor() != 0) {
            throw new IOException("keytool failed to issue a certificate: " + output.strip());
        }
    }

    private static String certificate(KeyStore store, String alias) throws GeneralSecurityException {
        return pem("CERTIFICATE", store.getCertificate(alias).getEncoded());
    }

    private static String key(KeyStore store, String alias) throws GeneralSecurityException {
        return pem(
                "PRIVATE KEY", store.getKey(alias, STORE_PASSWORD.toCharArray()).getEncoded());
    }

    private static String pem(String kind, byte[] der) {
        String lines = Base64.getMimeEncoder(64, "\n".getBytes(US_ASCII)).encodeToString(der);
        return "-----BEGIN " + kind + "-----\n" + lines + "\n-----END " + kind + "-----\n";
    }
}
