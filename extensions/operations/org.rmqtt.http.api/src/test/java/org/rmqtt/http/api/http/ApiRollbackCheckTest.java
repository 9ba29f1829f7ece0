package org.rmqtt.http.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.config.KeySchema;

class ApiRollbackCheckTest {
    @TempDir
    Path data;

    private List<String> risks(Map<String, Object> settings) {
        return new ApiRollbackCheck()
                .checkRollback(KeySchema.of(ApiConfig.class).read(settings).settings(), data);
    }

    @Test
    void aRollbackOpensAnApiWithoutAConfiguredToken() {
        assertThat(risks(Map.of())).singleElement().asString().contains("every local user");
        assertThat(risks(Map.of(Tokens.MAIN, "sixteen-characters"))).isEmpty();
    }

    @Test
    void anAccountKeepsItClosedUnlessItIsRemoved() throws IOException {
        Path accounts = data.resolve("http-api-accounts");

        Files.writeString(accounts, "[{\"name\":\"ada\",\"hash\":\"\"}]");
        assertThat(risks(Map.of())).hasSize(1);

        Files.writeString(accounts, "[{\"name\":\"ada\",\"hash\":\"h\"}]");
        assertThat(risks(Map.of())).isEmpty();
    }
}
