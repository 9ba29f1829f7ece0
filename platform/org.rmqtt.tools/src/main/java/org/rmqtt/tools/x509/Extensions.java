package org.rmqtt.tools.x509;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.cert.X509CRL;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** The encoded extensions of certificates and CRLs (RFC 5280, 4.2 and 5.2). */
final class Extensions {
    static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String SUBJECT_KEY_ID = "2.5.29.14";
    private static final String KEY_USAGE = "2.5.29.15";
    private static final String SUBJECT_ALT_NAME = "2.5.29.17";
    private static final String BASIC_CONSTRAINTS = "2.5.29.19";
    private static final String CRL_NUMBER = "2.5.29.20";
    private static final String AUTHORITY_KEY_ID = "2.5.29.35";
    private static final String EXTENDED_KEY_USAGE = "2.5.29.37";
    private static final byte CERT_SIGN_AND_CRL_SIGN = 0b110;
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;
    private static final String DOTTED_NUMBERS = "[\\d.]+";
    private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";

    private Extensions() {}

    static List<byte[]> ofCa() {
        return List.of(
                critical(BASIC_CONSTRAINTS, Der.sequence(Der.booleanTrue())),
                critical(KEY_USAGE, Der.bits(1, new byte[] {CERT_SIGN_AND_CRL_SIGN})));
    }

    static List<byte[]> ofDevice() {
        return List.of(extension(EXTENDED_KEY_USAGE, Der.sequence(Der.oid(CLIENT_AUTH))));
    }

    /** BearSSL and Mbed TLS 2 compare an address only with the DNS names, so each IPv4 address is also listed as one. */
    static List<byte[]> ofServer(List<String> hosts) {
        Stream<byte[]> names = hosts.stream()
                .map(host -> host.matches(DOTTED_NUMBERS) || host.contains(":") ? address(host) : dnsName(host));
        Stream<byte[]> addressesAsNames =
                hosts.stream().filter(host -> host.matches(DOTTED_NUMBERS)).map(Extensions::dnsName);
        return List.of(
                extension(EXTENDED_KEY_USAGE, Der.sequence(Der.oid(SERVER_AUTH))),
                extension(
                        SUBJECT_ALT_NAME,
                        Der.sequence(Stream.concat(names, addressesAsNames).toList())));
    }

    private static byte[] dnsName(String host) {
        if (!host.matches("[A-Za-z0-9][A-Za-z0-9-]*(\\.[A-Za-z0-9][A-Za-z0-9-]*)*")) {
            throw new IllegalArgumentException(host + " is not a host name");
        }
        return Der.implicit(DNS_NAME, host.getBytes(US_ASCII));
    }

    /** Only a literal reaches {@link InetAddress}, which would look anything else up. */
    private static byte[] address(String host) {
        boolean isV6 = host.contains(":");
        try {
            if (!isV6 && !host.matches(OCTET + "(\\." + OCTET + "){3}")) {
                throw new UnknownHostException(host);
            }
            return Der.implicit(IP_ADDRESS, InetAddress.getAllByName(isV6 ? "[" + host + "]" : host)[0].getAddress());
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(host + " is not an IP address", e);
        }
    }

    static byte[] subjectKeyId(PublicKey key) throws GeneralSecurityException {
        return extension(SUBJECT_KEY_ID, Der.octets(keyId(key)));
    }

    static byte[] authorityKeyId(PublicKey key) throws GeneralSecurityException {
        return extension(AUTHORITY_KEY_ID, Der.sequence(Der.implicit(0, keyId(key))));
    }

    /** Method 1 of RFC 5280, 4.2.1.2. Keytool, which created the CAs of earlier releases, uses it too. */
    private static byte[] keyId(PublicKey key) throws GeneralSecurityException {
        byte[] bits = Der.content(Der.parts(key.getEncoded()).get(1));
        return MessageDigest.getInstance("SHA-1").digest(Arrays.copyOfRange(bits, 1, bits.length));
    }

    static byte[] crlNumber(BigInteger number) {
        return extension(CRL_NUMBER, Der.integer(number));
    }

    /** 0 if the list has none. */
    static BigInteger crlNumberOf(X509CRL list) {
        byte[] value = list.getExtensionValue(CRL_NUMBER);
        return value == null ? BigInteger.ZERO : new BigInteger(Der.content(Der.content(value)));
    }

    private static byte[] extension(String oid, byte[] value) {
        return Der.sequence(Der.oid(oid), Der.octets(value));
    }

    private static byte[] critical(String oid, byte[] value) {
        return Der.sequence(Der.oid(oid), Der.booleanTrue(), Der.octets(value));
    }
}
