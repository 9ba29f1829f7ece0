package org.rmqtt.bridge.settings;

import static org.rmqtt.api.config.Takes.Form.SIZE;
import static org.rmqtt.bridge.settings.CommonKeys.BRIDGE;

import java.util.function.Predicate;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.MoreKeys.NoEffect;
import org.rmqtt.api.config.Takes;
import org.rmqtt.api.http.HttpCalls;
import org.rmqtt.bridge.settings.CommonKeys.All;
import org.rmqtt.bridge.settings.CommonKeys.Headers;
import org.rmqtt.bridge.settings.CommonKeys.Outbound;
import org.rmqtt.bridge.settings.CommonKeys.Queue;

/**
 * The keys of the ReductStore bridge.
 *
 * @deprecated Retained, unchanged, for plug-ins of the level 4 build. The shipped bridges declare their own keys.
 */
@Deprecated
public final class ReductKeys {
    private ReductKeys() {}

    /** {@code rmqtt-bridge-egress-reductstore}. */
    @MoreKeys(
            include = {All.class, Queue.class, Outbound.class, Headers.class},
            manual = "bridges.md#ReductStore",
            prefix = BRIDGE,
            keys = {
                @MoreKeys.Key(
                        name = "servers",
                        required = true,
                        takes = @Takes(check = Servers.class, expected = "a URL such as http://host:8383")),
                @MoreKeys.Key(name = "producer_name_prefix"),
                @MoreKeys.Key(name = "api_token", takes = @Takes(pattern = "[ -~]+", expected = "printable ASCII")),
                @MoreKeys.Key(name = "verify_ssl", type = boolean.class, absent = "true"),
                @MoreKeys.Key(name = "root_cert"),
                @MoreKeys.Key(
                        name = "entries.#.remote.bucket",
                        required = true,
                        takes = @Takes(pattern = "[\\w-]+", expected = "a name made of letters, digits, - and _")),
                @MoreKeys.Key(
                        name = "entries.#.remote.entry",
                        required = true,
                        takes =
                                @Takes(
                                        pattern = "[\\w-]+(/[\\w-]+)*",
                                        expected = "a name made of letters, digits, - and _")),
                @MoreKeys.Key(
                        name = "entries.#.remote.quota_size",
                        absent = "0",
                        takes = @Takes(value = SIZE, from = "0", to = "1000000GB"))
            },
            withoutEffect = @NoEffect(names = "entries.#.remote.exist_ok", why = "an existing bucket is always used"))
    public interface Egress {}

    static final class Servers implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return !text.contains("@") && HttpCalls.url(text).getRawQuery() == null;
        }
    }
}
