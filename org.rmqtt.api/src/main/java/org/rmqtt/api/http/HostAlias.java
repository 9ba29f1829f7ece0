package org.rmqtt.api.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.StandardConstants;

/**
 * Carries a host name through {@link URI}, which rejects names that resolvers accept, such as those with an underscore. Such a name
 * is replaced by a valid alias, and whoever opens the connection turns it back.
 */
public final class HostAlias {
    private static final String SUFFIX = ".alias.invalid";
    private static final Pattern ALIAS = Pattern.compile("h((?:[0-9a-f]{2})+)" + Pattern.quote(SUFFIX));
    private static final Pattern NAME = Pattern.compile("(?=.{1,254}$)[\\w-]++(?:\\.[\\w-]++)*+\\.?");
    private static final String LABEL = "[A-Za-z0-9][A-Za-z0-9-]*+(?<!-)";
    private static final Pattern REGULAR =
            Pattern.compile(LABEL + "|(?:" + LABEL + "\\.)++(?=[A-Za-z])" + LABEL + "|[\\d.]+");
    private static final Pattern AUTHORITY = Pattern.compile("((?:[\\w+]+://)?(?:[^/?#]*@)?)([^:/?#\\[]+)(.*)");

    private HostAlias() {}

    /** Whether a text is a host name that {@link URI} or the JDK's TLS would reject. */
    public static boolean isNeeded(String host) {
        return NAME.matcher(host).matches() && !REGULAR.matcher(host).matches();
    }

    /** The host itself, or its alias if it needs one. */
    public static String of(String host) {
        return isNeeded(host) ? "h" + HexFormat.of().formatHex(host.getBytes(US_ASCII)) + SUFFIX : host;
    }

    /** The same for the host of a URL or of {@code host:port}. */
    public static String inUrl(String url) {
        Matcher parts = AUTHORITY.matcher(url);
        return parts.matches() ? parts.group(1) + of(parts.group(2)) + parts.group(3) : url;
    }

    /** A text with every alias replaced by its host name. */
    public static String reveal(String text) {
        return ALIAS.matcher(text)
                .replaceAll(alias ->
                        Matcher.quoteReplacement(new String(HexFormat.of().parseHex(alias.group(1)), US_ASCII)));
    }

    /** The TLS server name of a host. Unlike {@link javax.net.ssl.SNIHostName} it accepts underscores and a trailing dot. */
    public static SNIServerName serverName(String host) {
        return new SNIServerName(
                StandardConstants.SNI_HOST_NAME, host.replaceFirst("\\.$", "").getBytes(US_ASCII)) {};
    }

    /** Looks a host or an alias up and returns its first address as written in a URL. Blocks. {@link HostConnector} tries them all. */
    public static String resolve(String host) throws UnknownHostException {
        return literal(InetAddress.getByName(reveal(host)));
    }

    /** An address as written in a URL. */
    public static String literal(InetAddress address) {
        String text = address.getHostAddress();
        return text.contains(":") ? "[" + text + "]" : text;
    }
}
