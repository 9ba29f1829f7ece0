package org.rmqtt.support.toml;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.rmqtt.api.config.OwnerFile;

/** A properties file in the data directory that only its owner can read. */
public record StateFile(Path path) {
    /** The content; empty if there is no file. */
    public Map<String, String> read() throws IOException {
        Properties properties = new Properties();
        if (Files.exists(path)) {
            try (InputStream in = Files.newInputStream(path)) {
                properties.load(in);
            } catch (IOException | IllegalArgumentException e) {
                throw new IOException(path + " cannot be read: " + e.getMessage(), e);
            }
        }
        Map<String, String> content = new HashMap<>();
        properties.stringPropertyNames().forEach(name -> content.put(name, properties.getProperty(name)));
        return content;
    }

    /** Replaces the content atomically. */
    public void write(Map<String, String> content) throws IOException {
        Properties properties = new Properties();
        properties.putAll(content);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        properties.store(out, null);
        OwnerFile.write(path, out.toByteArray());
    }
}
