package org.rmqtt.state;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import org.rmqtt.wire.CommandProto;
import org.rmqtt.wire.FilterProto;
import org.rmqtt.wire.SubscribeProto;
import org.rmqtt.wire.codec.WireMessages;

/**
 * Writes the most frequent command as the bytes of its protobuf message, with no message in between, as {@link SubscribeReader}
 * reads it.
 */
final class SubscribeWriter {
    private SubscribeWriter() {}

    static byte[] write(CommandCodec.Entry entry, Command.Subscribe command) {
        int subscribe = size(command);
        int size = size(CommandProto.NODE_ID_FIELD_NUMBER, command.origin().id())
                + size(CommandProto.INCARNATION_FIELD_NUMBER, command.origin().incarnation())
                + (entry.instance() == 0 ? 0 : 1 + Long.BYTES)
                + size(CommandProto.SUBMIT_FIELD_NUMBER, entry.submit())
                + messageSize(CommandProto.SUBSCRIBE_FIELD_NUMBER, subscribe);
        byte[] bytes = new byte[size];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            put(out, CommandProto.NODE_ID_FIELD_NUMBER, command.origin().id());
            put(out, CommandProto.INCARNATION_FIELD_NUMBER, command.origin().incarnation());
            if (entry.instance() != 0) {
                out.writeFixed64(CommandProto.INSTANCE_FIELD_NUMBER, entry.instance());
            }
            put(out, CommandProto.SUBMIT_FIELD_NUMBER, entry.submit());
            begin(out, CommandProto.SUBSCRIBE_FIELD_NUMBER, subscribe);
            put(out, command);
            out.checkNoSpaceLeft();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        return bytes;
    }

    private static int size(Command.Subscribe command) {
        int size = size(SubscribeProto.CLIENT_ID_FIELD_NUMBER, command.clientId())
                + size(SubscribeProto.EPOCH_FIELD_NUMBER, command.epoch())
                + size(SubscribeProto.NUMBER_FIELD_NUMBER, command.number())
                + size(SubscribeProto.REPORT_FIELD_NUMBER, command.report() ? 1 : 0);
        for (Command.Filter filter : command.filters()) {
            size += messageSize(SubscribeProto.FILTERS_FIELD_NUMBER, size(filter));
        }
        return size;
    }

    private static void put(CodedOutputStream out, Command.Subscribe command) throws IOException {
        put(out, SubscribeProto.CLIENT_ID_FIELD_NUMBER, command.clientId());
        put(out, SubscribeProto.EPOCH_FIELD_NUMBER, command.epoch());
        put(out, SubscribeProto.NUMBER_FIELD_NUMBER, command.number());
        for (Command.Filter filter : command.filters()) {
            begin(out, SubscribeProto.FILTERS_FIELD_NUMBER, size(filter));
            put(out, FilterProto.TEXT_FIELD_NUMBER, filter.filter().text());
            put(out, FilterProto.OPTIONS_FIELD_NUMBER, WireMessages.bits(filter.filter(), filter.options()));
            put(out, FilterProto.SUBSCRIPTION_ID_FIELD_NUMBER, filter.options().subscriptionId());
        }
        put(out, SubscribeProto.REPORT_FIELD_NUMBER, command.report() ? 1 : 0);
    }

    private static int size(Command.Filter filter) {
        return size(FilterProto.TEXT_FIELD_NUMBER, filter.filter().text())
                + size(FilterProto.OPTIONS_FIELD_NUMBER, WireMessages.bits(filter.filter(), filter.options()))
                + size(
                        FilterProto.SUBSCRIPTION_ID_FIELD_NUMBER,
                        filter.options().subscriptionId());
    }

    // ---- fields, which are left out if they are zero or empty

    private static int size(int field, long value) {
        return value == 0 ? 0 : CodedOutputStream.computeInt64Size(field, value);
    }

    private static void put(CodedOutputStream out, int field, long value) throws IOException {
        if (value != 0) {
            out.writeInt64(field, value);
        }
    }

    private static int size(int field, String text) {
        return text.isEmpty() ? 0 : CodedOutputStream.computeStringSize(field, text);
    }

    private static void put(CodedOutputStream out, int field, String text) throws IOException {
        if (!text.isEmpty()) {
            out.writeString(field, text);
        }
    }

    private static int messageSize(int field, int size) {
        return CodedOutputStream.computeTagSize(field) + CodedOutputStream.computeUInt32SizeNoTag(size) + size;
    }

    private static void begin(CodedOutputStream out, int field, int size) throws IOException {
        out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(size);
    }
}
