package org.rmqtt.state;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Arrays;
import org.rmqtt.wire.LastConnectProto;

/**
 * The user, address and settings of the last CONNECT of a persistent session. It describes the session to operators, and names the site of a link.
 * Every node holds one for each session, so it stays serialized. Immutable.
 */
public final class LastConnect {
    /** Of a clean or internal session, and of one that an earlier release has stored. */
    public static final LastConnect NONE = new LastConnect(new byte[0]);

    private final byte[] serialized;

    private LastConnect(byte[] serialized) {
        this.serialized = serialized;
    }

    /** Reads the stored form; an empty one is {@link #NONE}. */
    public static LastConnect of(LastConnectProto proto) {
        return proto.getSerializedSize() == 0 ? NONE : new LastConnect(proto.toByteArray());
    }

    /** The stored form. */
    public LastConnectProto proto() {
        try {
            return LastConnectProto.parseFrom(serialized);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Whether this is not {@link #NONE}. */
    public boolean isKnown() {
        return serialized.length > 0;
    }

    /** The size of the stored form in bytes. */
    public int size() {
        return serialized.length;
    }

    LastConnect withSessionPresent() {
        return isKnown() ? of(proto().toBuilder().setSessionPresent(true).build()) : this;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LastConnect that && Arrays.equals(serialized, that.serialized);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(serialized);
    }

    /** Omits the content, because a user name may be a token. */
    @Override
    public String toString() {
        return "LastConnect[" + size() + " bytes]";
    }
}
