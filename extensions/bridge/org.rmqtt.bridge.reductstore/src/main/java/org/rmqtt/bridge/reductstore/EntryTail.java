package org.rmqtt.bridge.reductstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.rmqtt.bridge.Labels;

/**
 * What an entry has from some time on, by which a new connection finds where the one before has stopped.
 *
 * @param ids those of its records
 * @param lastMicros the time of the last one; 0 if there is none, or if the token may not read
 */
record EntryTail(Set<String> ids, long lastMicros) {
    static final EntryTail NONE = new EntryTail(Set.of(), 0);
    static final String TIME = "x-reduct-time-";

    /** What others write to the same entry moves the times of a backlog by no more than this. */
    private static final long SPAN_MICROS = 10_000_000;

    private static final int MOST_RECORDS = 65_536;
    private static final Pattern ID = Pattern.compile("," + Labels.ID + "=([\\w-]{1,64})");

    static EntryTail read(ReductLink link, String path, long fromMicros) throws IOException, InterruptedException {
        String query = "{\"query_type\":\"QUERY\",\"only_metadata\":true,\"start\":" + fromMicros + ",\"stop\":"
                + (fromMicros + SPAN_MICROS) + "}";
        HttpResponse<byte[]> begun =
                link.call(link.request(path + "/q").POST(HttpRequest.BodyPublishers.ofString(query)), 403, 404);
        if (begun.statusCode() != 200) {
            return NONE;
        }
        // the answer is an object with one number
        String batches = path + "/batch?q=" + new String(begun.body(), UTF_8).replaceAll("\\D", "");
        Set<String> ids = new HashSet<>();
        long last = 0;
        for (int count = 0; count < MOST_RECORDS; ) {
            Map<String, List<String>> headers = next(link, batches);
            SortedMap<String, List<String>> records = new TreeMap<>(headers).subMap(TIME, TIME + ":");
            for (Map.Entry<String, List<String>> record : records.entrySet()) {
                last = Math.max(last, Long.parseLong(record.getKey().substring(TIME.length())));
                ID.matcher(record.getValue().get(0)).results().forEach(id -> ids.add(id.group(1)));
            }
            if (records.isEmpty() || List.of("true").equals(headers.get("x-reduct-last"))) {
                break;
            }
            count += records.size();
        }
        return new EntryTail(ids, last);
    }

    private static Map<String, List<String>> next(ReductLink link, String batches)
            throws IOException, InterruptedException {
        try {
            return link.head(batches, 204).headers().map();
        } catch (IOException e) {
            // the server ends a query by 204 with a length, which the client of the JDK takes for a fault
            if (e.getMessage().contains("204 response")) {
                return Map.of();
            }
            throw e;
        }
    }
}
