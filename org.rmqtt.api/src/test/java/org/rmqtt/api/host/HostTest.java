package org.rmqtt.api.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;

class HostTest {
    private static final String IN_CACHE = "data/cache/bundle0/rmqtt";

    private final Map<String, String> properties = new HashMap<>();

    @TempDir
    Path home;

    @BeforeEach
    void runInKaraf() {
        properties.put("karaf.base", home.toString());
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private Path dataDirectory() {
        Bundle system = proxy(Bundle.class, (_, _, _) -> home.resolve(IN_CACHE).toFile());
        return Host.dataDirectory(proxy(
                BundleContext.class,
                (_, method, arguments) ->
                        method.getName().equals("getProperty") ? properties.get((String) arguments[0]) : system));
    }

    @Test
    void inKarafTheDefaultIsOutsideItsDataDirectory() {
        assertThat(dataDirectory()).isEqualTo(home.resolve("rmqtt-data")).isDirectory();
    }

    @Test
    void dataInKarafsCacheStaysInUse() throws IOException {
        Path cached = Files.createDirectories(home.resolve(IN_CACHE));
        assertThat(dataDirectory()).isEqualTo(cached);
        assertThat(home.resolve("rmqtt-data")).doesNotExist();
    }

    @Test
    void aCopyOutsideTheCacheIsPreferred() throws IOException {
        Files.createDirectories(home.resolve(IN_CACHE));
        Path copy = Files.createDirectory(home.resolve("rmqtt-data"));
        assertThat(dataDirectory()).isEqualTo(copy);
    }

    @Test
    void thePropertyOverridesTheDefault() {
        properties.put("rmqtt.data.dir", home.resolve("own").toString());
        assertThat(dataDirectory()).isEqualTo(home.resolve("own"));
    }

    @Test
    void anotherContainerUsesTheFrameworksDataArea() {
        properties.clear();
        assertThat(dataDirectory()).isEqualTo(home.resolve(IN_CACHE));
    }
}
