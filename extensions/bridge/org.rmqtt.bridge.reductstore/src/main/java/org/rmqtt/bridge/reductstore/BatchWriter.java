package org.rmqtt.bridge.reductstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.bridge.Labels;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.bridge.UnavailableException;

/**
 * Writes batches to one entry. A record is known by its microsecond: it gets the one in which it was received, or the next
 * that is free, and a record that is found there with its id is not written again.
 */
final class BatchWriter {
    /** Each record is a header, and the server takes a hundred. */
    private static final int MOST_RECORDS = 80;

    private static final int MOST_BYTES = 4 << 20;
    private static final int MOST_HEADER_CHARS = 32 << 10;
    private static final Pattern QUOTA = Pattern.compile("\"quota_size\":\\s*([1-9]\\d{0,17})");

    private record Item(Parcel parcel, byte[] payload, String header) {}

    private final ReductLink link;
    private final String path;
    private final List<Item> waiting = new ArrayList<>();
    private int bytes;
    private int chars;
    private long lastMicros;
    private long quota;
    /** Null once a message has come that the entry does not have. */
    private EntryTail tail = EntryTail.NONE;
    /** The first go one by one: a batch that was broken off may have left microseconds taken that no query shows. */
    private int singles = MOST_RECORDS;
    /** Until then the server may still be at the last batch of the connection before. */
    private final long settledNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(2);

    BatchWriter(ReductLink link, String path) {
        this.link = link;
        this.path = path;
    }

    void add(Parcel parcel, Labels labels) throws IOException, InterruptedException {
        if (isWritten(parcel)) {
            parcel.delivered();
            return;
        }
        byte[] payload = parcel.payload();
        StringBuilder header = new StringBuilder()
                .append(payload.length)
                .append(',')
                .append(Labels.escape(
                        Objects.requireNonNullElse(parcel.contentType(), "application/octet-stream"), ",\""));
        labels.of(parcel, (name, value) -> {
            if (!name.isEmpty() && !value.isEmpty()) {
                header.append(',')
                        .append(Labels.escape(name, " \"(),/:;<=>?@[\\]{}"))
                        .append('=')
                        .append(Labels.escape(value, ",\"="));
            }
        });
        if (header.length() > MOST_HEADER_CHARS) {
            throw new IllegalArgumentException("its labels exceed 32 KB");
        }
        waiting.add(new Item(parcel, payload, header.toString()));
        bytes += payload.length;
        chars += header.length();
        singles = Math.max(0, singles - 1);
        if (singles > 0 || waiting.size() == MOST_RECORDS || bytes > MOST_BYTES || chars > MOST_HEADER_CHARS) {
            flush();
        }
    }

    /** A queue is not in the order of its times, so the first new record has to know the time of the one before. */
    private boolean isWritten(Parcel parcel) throws IOException, InterruptedException {
        if (tail != null && !tail.ids().contains(parcel.id())) {
            EntryTail found = EntryTail.read(
                    link, path, 1000 * BrokerTime.toSystem(parcel.message().createdMillis()));
            lastMicros = Math.max(lastMicros, found.lastMicros());
            tail = found.ids().contains(parcel.id()) ? found : null;
        }
        return tail != null;
    }

    void flush() throws IOException, InterruptedException {
        List<Item> left = List.copyOf(waiting);
        waiting.clear();
        bytes = 0;
        chars = 0;
        while (!left.isEmpty()) {
            left = write(left);
        }
    }

    /** Gives those whose microsecond another record has. */
    private List<Item> write(List<Item> items) throws IOException, InterruptedException {
        HttpRequest.Builder request = link.request(path + "/batch");
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (Item item : items) {
            lastMicros = Math.max(
                    lastMicros + 1,
                    item.parcel.note() instanceof Long tried
                            ? tried
                            : 1000 * BrokerTime.toSystem(item.parcel.message().createdMillis()));
            item.parcel.note(lastMicros);
            request.header(EntryTail.TIME + lastMicros, item.header);
            body.writeBytes(item.payload);
        }
        HttpResponse<byte[]> answer =
                link.call(request.POST(HttpRequest.BodyPublishers.ofByteArray(body.toByteArray())), 413, 422, 431);
        List<Item> displaced = new ArrayList<>();
        String failure = null;
        for (Item item : items) {
            if (answer.statusCode() == 200) {
                String error = answer.headers()
                        .firstValue("x-reduct-error-" + item.parcel.note())
                        .orElse("");
                failure = settle(item, error, displaced) ? failure : error;
            } else if (items.size() == 1) {
                item.parcel.refused(ReductLink.words(answer));
            } else {
                displaced.addAll(write(List.of(item)));
            }
        }
        if (failure != null) {
            String reason = "server error: " + failure;
            throw RecordError.of(failure) == RecordError.QUOTA
                    ? new UnavailableException(reason)
                    : new IOException(reason);
        }
        return displaced;
    }

    /** Returns false if the record has to wait. */
    private boolean settle(Item item, String error, List<Item> displaced) throws IOException, InterruptedException {
        RecordError kind = RecordError.of(error);
        if (kind == RecordError.NONE || kind == RecordError.TIMESTAMP_TAKEN && isThere(item.parcel)) {
            item.parcel.delivered();
        } else if (kind == RecordError.TIMESTAMP_TAKEN) {
            displaced.add(item);
        } else if (kind == RecordError.MESSAGE || kind == RecordError.QUOTA && item.payload.length > quota()) {
            item.parcel.refused("server error: " + error);
        } else {
            return false;
        }
        return true;
    }

    /** The bucket's quota in bytes, read once for each connection; unlimited if the token may not read it. */
    private long quota() throws IOException, InterruptedException {
        if (quota == 0) {
            String bucket = path.substring(0, path.indexOf('/', "b/".length()));
            Matcher size = QUOTA.matcher(
                    new String(link.call(link.request(bucket), 403).body(), UTF_8));
            quota = size.find() ? Long.parseLong(size.group(1)) : Long.MAX_VALUE;
        }
        return quota;
    }

    /** Not if the record is broken or half written, or if the token may not read. */
    private boolean isThere(Parcel parcel) throws IOException, InterruptedException {
        HttpResponse<byte[]> record;
        do {
            record = link.head(path + "?ts=" + parcel.note(), 403, 404, 425, 500);
        } while (record.statusCode() == 425 && System.nanoTime() - settledNanos < 0);
        return record.headers().allValues("x-reduct-label-" + Labels.ID).contains(parcel.id());
    }
}
