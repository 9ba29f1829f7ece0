package org.rmqtt.api.security;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An IPv4 or IPv6 network; a single address is one with all its bits.
 *
 * @param address its first address
 * @param bits how many leading bits its addresses share
 */
public record Network(InetAddress address, int bits) {
    private static final String OCTET = "(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern FORM = Pattern.compile("(?:((?:" + OCTET + "\\.){3}" + OCTET
            + ")|\\[?(\\p{XDigit}{0,4}:[\\p{XDigit}:.]{1,44})]?)(?:/(\\d{1,3}))?");
    private static final InetAddress LOOPBACK = of(new byte[] {127, 0, 0, 1});
    private static final Network UNIQUE_LOCAL = parse("fc00::/7");

    /** The network of so many bits in which an address is. */
    public Network {
        byte[] bytes = address.getAddress();
        if (bits < 0 || bits > bytes.length * Byte.SIZE) {
            throw new IllegalArgumentException(address.getHostAddress() + " cannot have a prefix length of " + bits);
        }
        for (int i = bits / Byte.SIZE; i < bytes.length; i++) {
            bytes[i] &= (byte) (0xFF00 >> Math.max(0, bits - i * Byte.SIZE));
        }
        address = of(bytes);
    }

    private static InetAddress of(byte[] bytes) {
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /**
     * Reads {@code 10.0.0.0/8}, {@code fd00::/8} or an address. No name is looked up.
     *
     * @throws IllegalArgumentException if the text is none of these
     */
    public static Network parse(String text) {
        Matcher form = FORM.matcher(text.strip());
        String none = "'" + text + "' is not a valid IP address or network, such as 10.0.0.7, 10.0.0.0/8 or fd00::/8";
        if (!form.matches()) {
            throw new IllegalArgumentException(none);
        }
        try {
            InetAddress address =
                    InetAddress.getByName(form.group(1) == null ? "[" + form.group(2) + "]" : form.group(1));
            return new Network(address, form.group(3) == null ? bitsOf(address) : Integer.parseInt(form.group(3)));
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(none, e);
        }
    }

    /**
     * What counts as one host when connections are counted: an address, or the public /64 that an IPv6 host picks its addresses from. A
     * private or link-local /64 is a whole LAN.
     */
    public static Network ofHost(InetAddress address) {
        return new Network(address, isPublicIpv6(address) ? Long.SIZE : bitsOf(address));
    }

    /** As {@link #ofHost(InetAddress)}, but the /64 of the address that the client has connected to is a LAN too. */
    public static Network ofHost(InetAddress address, InetAddress server) {
        Network host = ofHost(address);
        return host.contains(server) ? new Network(address, bitsOf(address)) : host;
    }

    private static boolean isPublicIpv6(InetAddress address) {
        return address instanceof Inet6Address
                && !address.isLoopbackAddress()
                && !address.isLinkLocalAddress()
                && !address.isSiteLocalAddress()
                && !UNIQUE_LOCAL.contains(address);
    }

    /** 32 or 128. */
    public static int bitsOf(InetAddress address) {
        return address instanceof Inet4Address ? 32 : 128;
    }

    /** Whether an address is in it. {@code ::1} counts as {@code 127.0.0.1} too, since {@code localhost} is either. */
    public boolean contains(InetAddress other) {
        if (bitsOf(other) != bitsOf(address)) {
            return other instanceof Inet6Address && other.isLoopbackAddress() && contains(LOOPBACK);
        }
        return address.equals(bits == bitsOf(other) ? other : new Network(other, bits).address);
    }

    /** The generated method uses method handles, which are slow until C2 compiles them. Each CONNECT looks up its network several times. */
    @Override
    public final boolean equals(Object other) {
        return other instanceof Network network && bits == network.bits && address.equals(network.address);
    }

    @Override
    public final int hashCode() {
        return 31 * address.hashCode() + bits;
    }

    @Override
    public String toString() {
        return address.getHostAddress() + (bits == bitsOf(address) ? "" : "/" + bits);
    }
}
