package org.rmqtt.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
class DnsCacheTest {
    /** Runs the launcher, and prints the TTLs that the JDK then applies. */
    static final class Child {
        private Child() {}

        public static void main(String[] args) {
            Runtime.getRuntime().addShutdownHook(new Thread(Child::printPolicy));
            Main.main(new String[] {"--version"});
        }

        private static void printPolicy() {
            try {
                Class<?> policy = Class.forName("sun.net.InetAddressCachePolicy");
                System.out.println("TTLs " + policy.getMethod("get").invoke(null) + " "
                        + policy.getMethod("getNegative").invoke(null) + ".");
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"-Dunrelated=0, TTLs 1 1.", "-Dsun.net.inetaddr.ttl=60, TTLs 60 1."})
    void namesAreCachedForASecondUnlessTheOperatorSetsATtl(String option, String expected) throws Exception {
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "--add-exports=java.base/sun.net=ALL-UNNAMED",
                        option,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Child.class.getName())
                .redirectErrorStream(true)
                .start();
        assertThat(new String(child.getInputStream().readAllBytes(), UTF_8)).contains(expected);
        child.waitFor();
    }
}
