package org.rmqtt.cluster.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URL;
import java.net.URLClassLoader;
import java.util.stream.Stream;
import org.apache.ratis.util.ExitUtils;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

class RatisLoaderTest {
    @Test
    void aContainerKeepsItsHandlerForUncaughtExceptions() throws Exception {
        Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        URL[] path = Stream.of(RatisLoader.class, ExitUtils.class, Logger.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        // Ratis replaces the handler once per class loader.
        try (URLClassLoader loader = new URLClassLoader(path, ClassLoader.getPlatformClassLoader())) {
            loader.loadClass(RatisLoader.class.getName())
                    .getMethod("initializeInContainer")
                    .invoke(null);
            loader.loadClass(ExitUtils.class.getName())
                    .getMethod("disableSystemExit")
                    .invoke(null);

            assertThat(Thread.getDefaultUncaughtExceptionHandler()).isSameAs(before);
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(before);
        }
    }
}
