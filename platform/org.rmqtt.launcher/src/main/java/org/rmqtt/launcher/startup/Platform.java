package org.rmqtt.launcher.startup;

import java.util.Locale;

/** Selects the bundles with native code for this machine. Their file names end in Netty's classifier, such as {@code -linux-aarch_64.jar}. */
final class Platform {
    private Platform() {}

    static boolean supports(String jar, String osName, String osArch) {
        if (!jar.endsWith("-x86_64.jar") && !jar.endsWith("-aarch_64.jar")) {
            return true;
        }
        String os = osName.startsWith("Windows")
                ? "windows"
                : osName.startsWith("Mac") ? "osx" : osName.toLowerCase(Locale.ROOT);
        String arch = switch (osArch) {
            case "amd64" -> "x86_64";
            case "aarch64" -> "aarch_64";
            default -> osArch;
        };
        return jar.endsWith("-" + os + "-" + arch + ".jar");
    }
}
