package org.rmqtt.support.login;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import org.rmqtt.api.config.OwnerFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The token that a node generates for its administrator, in a file that only the broker's user can read. Thread-safe; blocks. */
public final class AdminToken {
    /** Its name in the data directory. The content is the token and a line feed. */
    public static final String FILE = "admin-token";

    private static final Logger LOG = LoggerFactory.getLogger(AdminToken.class);
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int RANDOM_BYTES = 32;
    private static final Pattern FORM = Pattern.compile("rmqtt_[\\w-]{43}");
    private static final int MAX_FILE_BYTES = 128;

    private AdminToken() {}

    /** Empty if the file is missing or damaged. */
    public static Optional<String> read(Path dataDirectory) throws IOException {
        try (InputStream in = Files.newInputStream(dataDirectory.resolve(FILE))) {
            return Optional.of(new String(in.readNBytes(MAX_FILE_BYTES), US_ASCII).strip())
                    .filter(FORM.asMatchPredicate());
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** Replaces a missing or damaged file. Synchronized, because the HTTP API and the web console start in parallel. */
    public static synchronized String readOrCreate(Path dataDirectory) throws IOException {
        Optional<String> stored = read(dataDirectory);
        if (stored.isPresent()) {
            return stored.get();
        }
        if (!Files.isDirectory(dataDirectory)) {
            throw new NoSuchFileException(dataDirectory.toString());
        }
        String token = generate();
        Path file = dataDirectory.resolve(FILE);
        OwnerFile.write(file, (token + "\n").getBytes(US_ASCII));
        LOG.info("Generated the administrator's token in {}", file);
        return token;
    }

    /** A new token, which is not stored. */
    public static String generate() {
        byte[] random = new byte[RANDOM_BYTES];
        RANDOM.nextBytes(random);
        return "rmqtt_" + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
    }
}
