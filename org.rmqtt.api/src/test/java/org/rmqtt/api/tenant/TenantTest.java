package org.rmqtt.api.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Mounted names are stored, so their form must stay. */
class TenantTest {
    private static final Tenant ACME = new Tenant("acme");

    @ParameterizedTest
    @CsvSource({
        "a/b, $tenant/acme/a/b",
        "/, $tenant/acme//",
        "$SYS/x, $tenant/acme$/$SYS/x",
        "$tenant/b/x, $tenant/acme$/$tenant/b/x"
    })
    void aTopicIsMountedAndComesBack(String local, String mounted) {
        assertThat(ACME.mount(local)).isEqualTo(mounted);
        assertThat(ACME.local(mounted)).isEqualTo(local);
        assertThat(Tenant.of(mounted)).isEqualTo(ACME);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"a", "$tenant/acme", "$tenant/acme/", "$tenant/acme2/a", "$tenant/acme/$a", "$tenant/acme$/a"})
    void otherTopicsHaveNoLocalForm(String topic) {
        assertThat(ACME.local(topic)).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a/b", "+", "#", "acme$", "a\n", "a\uD800"})
    void aNameThatCouldReachAnotherTenantIsInvalid(String name) {
        assertThat(Tenant.isValidName(name)).isFalse();
    }
}
