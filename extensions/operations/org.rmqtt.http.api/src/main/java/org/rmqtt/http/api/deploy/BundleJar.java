package org.rmqtt.http.api.deploy;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.osgi.framework.Version;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Audit;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.support.jar.BundleFile;
import org.rmqtt.support.jar.InvalidJarException;

/**
 * A jar file that is an OSGi bundle.
 *
 * @param bundle its symbolic name, which is safe to use as a file name
 * @param plugins the names of its plug-ins; none for a library
 */
record BundleJar(Path file, String bundle, String version, List<String> plugins, long bytes, String sha256) {
    private static final Pattern SYMBOLIC_NAME = Pattern.compile("(?=.{1,200}$)[\\w-]+(\\.[\\w-]+)*");

    /**
     * Verifies and hashes the file.
     *
     * @throws ApiException with status 400 if the file is not a bundle
     */
    static BundleJar read(Path file) throws IOException {
        BundleFile jar;
        try {
            jar = BundleFile.verify(file);
        } catch (InvalidJarException e) {
            throw ApiException.bad(String.valueOf(e.getMessage()));
        }
        return new BundleJar(
                file,
                checkedName(jar.symbolicName()),
                version(jar.version()),
                pluginNames(jar.headers().getValue(PluginRegistry.HEADER)),
                Files.size(file),
                sha256(file));
    }

    static String checkedName(String name) {
        if (!SYMBOLIC_NAME.matcher(name).matches()) {
            throw ApiException.bad("invalid bundle symbolic name " + Audit.cut(name));
        }
        return name;
    }

    static List<String> pluginNames(String header) {
        return header == null ? List.of() : List.of(header.strip().split("\\s*,\\s*"));
    }

    private static String version(String header) {
        try {
            return Version.parseVersion(header).toString();
        } catch (IllegalArgumentException e) {
            throw ApiException.bad("invalid Bundle-Version " + Audit.cut(header));
        }
    }

    private static String sha256(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            new DigestInputStream(in, digest).transferTo(OutputStream.nullOutputStream());
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    JsonObject toJson() {
        return Json.of("version", version, "plugins", plugins, "bytes", bytes, "sha256", sha256);
    }
}
