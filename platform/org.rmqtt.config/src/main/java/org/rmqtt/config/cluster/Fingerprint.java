package org.rmqtt.config.cluster;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.config.key.TablePath;
import org.rmqtt.support.toml.Canonical;

/** The digests of a scope's shared values, in buckets, so that nodes can find a differing key without exchanging all keys. Immutable. */
final class Fingerprint {
    static final int BUCKETS = 256;
    private static final int MAX_KEY_CHARS = 1000;

    private final Map<String, String> values;
    private final LocalKeys local;
    private final long[] sums = new long[BUCKETS];
    private final List<Map<String, Long>> buckets =
            Stream.<Map<String, Long>>generate(HashMap::new).limit(BUCKETS).toList();

    Fingerprint(String scope, Map<String, String> values, LocalKeys local) {
        this.values = values;
        this.local = local;
        Map<String, String> compared = scope.equals(ClusterConfig.SETTINGS) ? TablePath.withoutGaps(values) : values;
        compared.forEach((key, value) -> {
            String path = scope + "/" + key;
            if (!local.containsInAllReleases(path)) {
                String name = path.substring(0, Math.min(path.length(), MAX_KEY_CHARS));
                int bucket = Math.floorMod(name.hashCode(), BUCKETS);
                long digest = Canonical.digest(path + "=" + value);
                sums[bucket] += digest;
                buckets.get(bucket).put(name, digest);
            }
        });
    }

    boolean isOf(Map<String, String> someValues, LocalKeys someLocal) {
        return values == someValues && local == someLocal;
    }

    long sum(int bucket) {
        return sums[bucket];
    }

    Map<String, Long> digests(int bucket) {
        return Collections.unmodifiableMap(buckets.get(bucket));
    }
}
