package org.rmqtt.runtime.weaving;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ServiceLoader;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceLoaderCallsTest {
    @TempDir
    Path directory;

    /** Not public, so only a caller in this package may load it. */
    interface Service {}

    public static final class Provider implements Service {}

    public static final class Plain implements LongSupplier {
        /** Takes two entries of the constant pool. */
        static final long LARGE = 1L << 40;

        @Override
        public long getAsLong() {
            return ServiceLoader.load(Service.class).stream().count();
        }
    }

    public static final class ByContextLoader implements LongSupplier {
        @Override
        public long getAsLong() {
            return ServiceLoader.load(Service.class, Thread.currentThread().getContextClassLoader()).stream()
                    .count();
        }
    }

    public static final class ByOtherLoader implements LongSupplier {
        @Override
        public long getAsLong() {
            return ServiceLoader.load(Service.class, ClassLoader.getPlatformClassLoader()).stream()
                    .count();
        }
    }

    public static final class ByMethodReference implements LongSupplier {
        @Override
        public long getAsLong() {
            Function<Class<Service>, ServiceLoader<Service>> load = ServiceLoader::load;
            return load.apply(Service.class).stream().count();
        }
    }

    /** Its frames have a handler, an uninitialized object, and the common superclass of two types. */
    public static final class WithFrames implements LongSupplier {
        @Override
        public long getAsLong() {
            try {
                long count = ServiceLoader.load(Service.class).stream().count();
                Number number = count > 0 ? new AtomicLong(count > 1 ? -1 : count) : new AtomicInteger();
                return number.longValue();
            } catch (IllegalStateException e) {
                return -1;
            }
        }
    }

    interface Loading extends LongSupplier {
        @Override
        default long getAsLong() {
            return ServiceLoader.load(Service.class).stream().count();
        }
    }

    public static final class InInterface implements Loading {}

    private static byte[] classFile(String name) throws IOException {
        try (InputStream in =
                ServiceLoaderCallsTest.class.getResourceAsStream("/" + name.replace('.', '/') + ".class")) {
            return in.readAllBytes();
        }
    }

    /** Like the class loader of a bundle, it is neither the system nor the context class loader. */
    private URLClassLoader loader(boolean redirects) throws IOException {
        Path services = Files.createDirectories(directory.resolve("META-INF/services"));
        Files.writeString(services.resolve(Service.class.getName()), Provider.class.getName());
        return new URLClassLoader(new URL[] {directory.toUri().toURL()}, ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                try {
                    byte[] original = classFile(name);
                    byte[] bytes =
                            redirects ? ServiceLoaderCalls.redirect(original).orElse(original) : original;
                    return defineClass(name, bytes, 0, bytes.length);
                } catch (IOException e) {
                    throw new ClassNotFoundException(name, e);
                }
            }
        };
    }

    private long providers(String caller, boolean redirects) throws Exception {
        try (URLClassLoader loader = loader(redirects)) {
            Class<?> type = loader.loadClass(ServiceLoaderCallsTest.class.getName() + "$" + caller);
            return ((LongSupplier) type.getConstructor().newInstance()).getAsLong();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "Plain, 1",
        "ByContextLoader, 1",
        "ByMethodReference, 1",
        "InInterface, 1",
        "WithFrames, 1",
        "ByOtherLoader, 0"
    })
    void aCallSearchesTheCallersLoaderInPlaceOfTheSystemLoader(String caller, long expected) throws Exception {
        assertThat(providers(caller, false)).isZero();
        assertThat(providers(caller, true)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(shorts = {49, 50, 69})
    void aClassOfAnySupportedJavaReleaseIsRewrittenAndKeepsItsVersion(short major) throws IOException {
        byte[] original = classFile(Plain.class.getName());
        ByteBuffer.wrap(original).putShort(6, major);

        byte[] rewritten = ServiceLoaderCalls.redirect(original).orElseThrow();

        assertThat(ByteBuffer.wrap(rewritten).getShort(6)).isEqualTo(major);
    }

    @Test
    void aClassIsRewrittenWithoutLoadingTheTypesInItsFrames() throws IOException {
        String text = new String(classFile(WithFrames.class.getName()), ISO_8859_1);
        byte[] original = text.replace("java/util/concurrent/atomic/", "only/this/bundle/can/see/it/")
                .getBytes(ISO_8859_1);

        assertThat(ServiceLoaderCalls.redirect(original)).isPresent();
    }

    @Test
    void aClassWithoutSuchACallIsUnchanged() throws IOException {
        assertThat(ServiceLoaderCalls.redirect(classFile(ServiceLoaderCalls.class.getName())))
                .isEmpty();
    }
}
