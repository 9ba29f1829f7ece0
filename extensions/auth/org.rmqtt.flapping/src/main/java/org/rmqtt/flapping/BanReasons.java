package org.rmqtt.flapping;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rmqtt.api.access.Ban;
import org.rmqtt.api.access.FlappingBans;
import org.rmqtt.api.security.ClientInfo;

/** Writes the cause of a ban into its reason, and reads it back. The cause is thus persisted and replicated with the ban. */
final class BanReasons {
    private static final int MAX_ID_CHARS = 256;
    private static final Pattern FORM = Pattern.compile(
            FlappingBans.REASON + "banned for (\\d{1,15}) ms after (\\d{1,9}) attempts, the last from (\\S+) by (.*)",
            Pattern.DOTALL);

    private BanReasons() {}

    static Ban ban(Rule rule, String key, ClientInfo last, long nowMillis) {
        long millis = rule.banTime().toMillis();
        String id = last.clientId();
        String reason = FlappingBans.REASON + "banned for " + millis + " ms after " + rule.maxCount()
                + " attempts, the last from " + address(last) + " by "
                + id.substring(0, Math.min(id.length(), MAX_ID_CHARS));
        return new Ban(rule.kind(), key, nowMillis + millis, reason);
    }

    /** Empty if the ban has another cause. */
    static Optional<FlappingBans.Entry> parse(Ban ban) {
        Matcher form = FORM.matcher(ban.reason());
        return form.matches()
                ? Optional.of(new FlappingBans.Entry(
                        ban,
                        Integer.parseInt(form.group(2)),
                        ban.untilMillis() - Long.parseLong(form.group(1)),
                        form.group(3),
                        form.group(4)))
                : Optional.empty();
    }

    static String address(ClientInfo client) {
        InetSocketAddress remote = client.connection().remote();
        String host = remote.getAddress().getHostAddress();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + remote.getPort();
    }
}
