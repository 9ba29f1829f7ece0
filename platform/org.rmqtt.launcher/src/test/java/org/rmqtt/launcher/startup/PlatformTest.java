package org.rmqtt.launcher.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlatformTest {
    @ParameterizedTest
    @CsvSource({
        "Linux, amd64, linux-x86_64",
        "Linux, aarch64, linux-aarch_64",
        "Mac OS X, x86_64, osx-x86_64",
        "Mac OS X, aarch64, osx-aarch_64",
        "Windows Server 2022, amd64, windows-x86_64",
        "FreeBSD, amd64, ''",
        "Linux, arm, ''"
    })
    void onlyTheNativeCodeOfTheMachineIsInstalled(String os, String arch, String expected) {
        assertThat(Stream.of("linux-x86_64", "linux-aarch_64", "osx-x86_64", "osx-aarch_64", "windows-x86_64")
                        .filter(classifier -> Platform.supports("netty-quic-" + classifier + ".jar", os, arch))
                        .collect(Collectors.joining()))
                .isEqualTo(expected);
        assertThat(Platform.supports("netty-common-4.2.jar", os, arch)).isTrue();
    }
}
