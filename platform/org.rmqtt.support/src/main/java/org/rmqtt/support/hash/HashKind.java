package org.rmqtt.support.hash;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.concurrent.Semaphore;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.codec.digest.Crypt;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.commons.codec.digest.Md5Crypt;
import org.bouncycastle.crypto.digests.SHA512Digest;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.bouncycastle.crypto.generators.PKCS5S2ParametersGenerator;
import org.bouncycastle.crypto.params.Argon2Parameters;
import org.bouncycastle.crypto.params.KeyParameter;

/** The hashes that {@code mosquitto_passwd}, {@code htpasswd} and {@code argon2} write. */
public enum HashKind {
    BCRYPT(
            "bcrypt",
            "\\$2[aby]\\$(0[4-9]|1[0-7])\\$[./A-Za-z0-9]{53}",
            (hash, password) -> OpenBSDBCrypt.checkPassword(hash.group(), password)),
    PBKDF2("PBKDF2", "\\$7\\$([1-9]\\d{0,6})\\$([+/A-Za-z0-9]+={0,2})\\$([+/A-Za-z0-9]{86}==)", HashKind::isPbkdf2),
    ARGON2(
            "argon2",
            "\\$argon2(id|i|d)\\$v=19\\$m=([1-9]\\d{0,6}),t=([1-9]\\d?),p=([1-9]\\d?)\\$([+/A-Za-z0-9]+={0,2})\\$([+/A-Za-z0-9]{16,}={0,2})",
            HashKind::isArgon2),
    SALTED_SHA512(
            "SHA-512",
            "\\$6\\$([+/A-Za-z0-9]+={0,2})\\$([+/A-Za-z0-9]{86}==)",
            (hash, password) -> MessageDigest.isEqual(decoded(hash, 2), saltedSha512(password, decoded(hash, 1)))),
    SHA_CRYPT(
            "SHA-2 crypt",
            "\\$[56]\\$(rounds=\\d{4,7}\\$)?[./A-Za-z0-9]{1,16}\\$([./A-Za-z0-9]{43}){1,2}",
            (hash, password) -> isSame(hash, Crypt.crypt(password, hash.group()))),
    APR1(
            "MD5",
            "\\$apr1\\$[./A-Za-z0-9]{1,8}\\$[./A-Za-z0-9]{22}",
            (hash, password) -> isSame(hash, Md5Crypt.apr1Crypt(password, hash.group()))),
    SHA1(
            "SHA-1",
            "\\{SHA}([+/A-Za-z0-9]{27}=)",
            (hash, password) -> MessageDigest.isEqual(decoded(hash, 1), DigestUtils.sha1(password)));

    /** The time of some hashes grows with the square of it. */
    private static final int MAX_PASSWORD_BYTES = 1024;

    private static final int BCRYPT_BYTES = 72;
    private static final int BCRYPT_COST = 10;
    private static final int SHA_CRYPT_DEFAULT_ROUNDS = 5000;

    /** The checks at one time may take a quarter of the heap. */
    private static final int ARGON2_KILOBYTES =
            (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / 4 / 1024);

    private static final Semaphore ARGON2_ROOM = new Semaphore(ARGON2_KILOBYTES, true);

    private final String word;
    private final Pattern form;
    private final BiPredicate<Matcher, byte[]> check;

    HashKind(String word, String form, BiPredicate<Matcher, byte[]> check) {
        this.word = word;
        this.form = Pattern.compile(form);
        this.check = check;
    }

    /** The kind of a hash; an {@link IllegalArgumentException} says why it cannot be used, without quoting it. */
    public static HashKind of(String hash) {
        for (HashKind kind : values()) {
            Matcher parts = kind.form.matcher(hash);
            if (parts.matches()) {
                if (kind == ARGON2 && Integer.parseInt(parts.group(2)) > ARGON2_KILOBYTES) {
                    throw new IllegalArgumentException("the Argon2 memory cost exceeds a quarter of the heap");
                }
                return kind;
            }
        }
        throw new IllegalArgumentException("unknown password hash format; set the password with rmqttd passwd");
    }

    /** A new hash, as {@code htpasswd -B} makes them. */
    public static String hash(String password) {
        byte[] bytes = password.getBytes(UTF_8);
        if (bytes.length == 0 || bytes.length > BCRYPT_BYTES) {
            throw new IllegalArgumentException("a password must have 1 to " + BCRYPT_BYTES + " bytes");
        }
        byte[] salt = new byte[16];
        new SecureRandom().nextBytes(salt);
        return OpenBSDBCrypt.generate(bytes, salt, BCRYPT_COST);
    }

    /** Its name for operators. */
    public String word() {
        return word;
    }

    /** Whether a hash is of a password; it takes as long as the hash says. */
    public boolean isOf(String hash, byte[] password) {
        Matcher parts = form.matcher(hash);
        // some of them wipe what they are given
        return password.length <= MAX_PASSWORD_BYTES && parts.matches() && check.test(parts, password.clone());
    }

    /** Whether a verification is a single digest, which takes microseconds. */
    public boolean isFast() {
        return this == SALTED_SHA512 || this == SHA1;
    }

    /** A number that is proportional to the time of a verification, among the hashes of this kind. */
    public long workFactor(String hash) {
        Matcher parts = form.matcher(hash);
        if (!parts.matches()) {
            throw new IllegalArgumentException("not a hash of the kind " + word);
        }
        return switch (this) {
            case BCRYPT -> 1L << Integer.parseInt(parts.group(1));
            case PBKDF2 -> Long.parseLong(parts.group(1));
            case ARGON2 -> Long.parseLong(parts.group(2)) * Long.parseLong(parts.group(3));
            case SHA_CRYPT ->
                parts.group(1) == null
                        ? SHA_CRYPT_DEFAULT_ROUNDS
                        : Math.max(1, Long.parseLong(parts.group(1).replaceAll("\\D", "")));
            case SALTED_SHA512, APR1, SHA1 -> 1;
        };
    }

    static byte[] saltedSha512(byte[] password, byte[] salt) {
        return DigestUtils.updateDigest(DigestUtils.getSha512Digest(), password).digest(salt);
    }

    private static boolean isPbkdf2(Matcher hash, byte[] password) {
        PKCS5S2ParametersGenerator generator = new PKCS5S2ParametersGenerator(new SHA512Digest());
        generator.init(password, decoded(hash, 2), Integer.parseInt(hash.group(1)));
        return MessageDigest.isEqual(
                decoded(hash, 3), ((KeyParameter) generator.generateDerivedParameters(512)).getKey());
    }

    private static boolean isArgon2(Matcher hash, byte[] password) {
        int kilobytes = Integer.parseInt(hash.group(2));
        int type = switch (hash.group(1)) {
            case "d" -> Argon2Parameters.ARGON2_d;
            case "i" -> Argon2Parameters.ARGON2_i;
            default -> Argon2Parameters.ARGON2_id;
        };
        byte[] expected = decoded(hash, 6);
        byte[] found = new byte[expected.length];
        ARGON2_ROOM.acquireUninterruptibly(kilobytes);
        try {
            Argon2BytesGenerator generator = new Argon2BytesGenerator();
            generator.init(new Argon2Parameters.Builder(type)
                    .withMemoryAsKB(kilobytes)
                    .withIterations(Integer.parseInt(hash.group(3)))
                    .withParallelism(Integer.parseInt(hash.group(4)))
                    .withSalt(decoded(hash, 5))
                    .build());
            generator.generateBytes(password, found);
        } finally {
            ARGON2_ROOM.release(kilobytes);
        }
        return MessageDigest.isEqual(expected, found);
    }

    private static byte[] decoded(Matcher hash, int group) {
        return Base64.getDecoder().decode(hash.group(group));
    }

    private static boolean isSame(Matcher hash, String found) {
        return MessageDigest.isEqual(hash.group().getBytes(UTF_8), found.getBytes(UTF_8));
    }
}
