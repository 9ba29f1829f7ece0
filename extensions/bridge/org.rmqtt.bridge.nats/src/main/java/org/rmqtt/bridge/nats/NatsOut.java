package org.rmqtt.bridge.nats;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.Message;
import io.nats.client.api.PublishAck;
import io.nats.client.api.StreamInfo;
import io.nats.client.impl.Headers;
import io.nats.client.impl.SafePort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rmqtt.bridge.Inlet;
import org.rmqtt.bridge.Labels;
import org.rmqtt.bridge.MissingDestinations;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.UnavailableException;
import org.rmqtt.bridge.Words;
import org.rmqtt.bridge.settings.Placeholders;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes with the acknowledgement of JetStream where a stream has the subject, and else with a ping behind each batch. */
final class NatsOut extends NatsLink {
    private static final Logger LOG = LoggerFactory.getLogger(NatsOut.class);
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final Pattern UNFIT = Pattern.compile("[\\s*>\\p{Cntrl}]|(?<=^|\\.)(?=\\.|$)");
    private static final Pattern FORBIDDEN = Pattern.compile("Permissions Violation for Publish to \"(.*)\"");
    /** The server ends the connection at a line of more than 4 KB. */
    private static final int LONGEST_SUBJECT = 3900;

    /** Without JetStream, a PING after this many bytes shows the progress of a backlog. */
    private static final int PING_BYTES = 16 << 10;

    private static final int NOT_FOR_ACCOUNT = 10_039;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int SERVICE_UNAVAILABLE = 503;

    private record Entry(Placeholders subject, Boolean isStored, Labels labels) {}

    private final List<Entry> entries;
    /** The subjects of all streams that were ever seen: one that is away for a moment is waited for. */
    private final Set<List<String>> stored = new HashSet<>();

    private final Map<String, Parcel> unanswered = new ConcurrentHashMap<>();
    private final List<Parcel> unconfirmed = new ArrayList<>();

    /** The messages before each unanswered PING, by its number. */
    private final Map<Long, List<Parcel>> pinged = new ConcurrentHashMap<>();

    private final MissingDestinations missing;

    /** For each entry the subject that a stream acknowledged last. */
    private final Map<Integer, String> acknowledged = new ConcurrentHashMap<>();

    private String inbox;
    private long number;
    private long unconfirmedBytes;
    private long lookedNanos;
    private boolean mayLook = true;
    private boolean hasWarned;

    NatsOut(Site site) {
        super(site);
        missing = new MissingDestinations(site.timeout());
        entries = site.settings().tables("entries").stream()
                .map(entry -> new Entry(
                        new Placeholders(entry.text("remote.topic")),
                        entry.flag("remote.jetstream"),
                        new Labels(entry)))
                .toList();
    }

    @Override
    public void begin() {
        unanswered.clear();
        unconfirmed.clear();
        unconfirmedBytes = 0;
        pinged.clear();
        inbox = null;
        lookedNanos = System.nanoTime() - LOOK_NANOS;
    }

    @Override
    public boolean send(Parcel parcel) throws IOException, JetStreamApiException, InterruptedException {
        Entry entry = entries.get(parcel.route());
        String subject = entry.subject.fill(name -> UNFIT.matcher(
                        name.equals("local.topic")
                                ? swap(parcel.topic())
                                : parcel.value(name).replace('.', '/'))
                .replaceAll("_"));
        if (subject.getBytes(UTF_8).length > LONGEST_SUBJECT
                || (subject.startsWith("$") || subject.startsWith("_INBOX"))
                        && !entry.subject.fill(name -> "x").startsWith(subject.substring(0, 1))) {
            throw new IllegalArgumentException("invalid subject: it is too long or reserved by the server");
        }
        Headers headers = new Headers();
        entry.labels.of(parcel, (name, value) -> {
            // those of NATS are orders, such as to empty a stream
            if (!name.isEmpty() && !name.regionMatches(true, 0, "Nats-", 0, 5)) {
                headers.add(Labels.escape(name, ": "), Labels.escape(value, ""));
            }
        });
        headers.add("Nats-Msg-Id", parcel.id());
        byte[] payload = parcel.payload();
        if (payload.length + headers.serializedLength() > connection.getMaxPayload()) {
            throw new IllegalArgumentException(
                    "message too large: the server's max_payload is " + connection.getMaxPayload() + " bytes");
        }
        parcel.note(subject);
        if (entry.isStored == null ? isStored(subject) : entry.isStored) {
            checkStream(parcel, subject);
            String replyTo = inbox() + ++number;
            unanswered.put(replyTo, parcel);
            connection.publish(subject, replyTo, headers, payload);
        } else {
            connection.publish(subject, headers, payload);
            unconfirmed.add(parcel);
            unconfirmedBytes += payload.length + headers.serializedLength();
            if (unconfirmedBytes >= PING_BYTES) {
                flush();
            }
        }
        return true;
    }

    /** Refuses a subject that has been without a stream for long while another subject of its entry has one. */
    private void checkStream(Parcel parcel, String subject)
            throws IOException, JetStreamApiException, InterruptedException {
        String other = acknowledged.get(parcel.route());
        if (other != null && missing.isOverdue(subject)) {
            roundTrip(connection);
            JetStreamManagement streams = connection.jetStreamManagement(jetStream());
            if (!streams.getStreamNames(subject).isEmpty()) {
                missing.found(subject);
            } else if (!streams.getStreamNames(other).isEmpty()) {
                throw new IllegalArgumentException("no JetStream stream matches the subject " + subject);
            }
        }
    }

    private boolean isTemplated(Parcel parcel) {
        return !entries.get(parcel.route()).subject.names().isEmpty();
    }

    private String inbox() {
        if (inbox == null) {
            Inlet its = inlet;
            inbox = connection.createInbox() + ".";
            connection.createDispatcher(answer -> answered(answer, its)).subscribe(inbox + "*");
        }
        return inbox;
    }

    private boolean isStored(String subject) throws IOException, JetStreamApiException, InterruptedException {
        String[] tokens = subject.split("\\.");
        if (stored.stream().anyMatch(pattern -> matches(pattern, tokens))) {
            return true;
        }
        if (mayLook
                && connection.getServerInfo().isJetStreamAvailable()
                && System.nanoTime() - lookedNanos >= LOOK_NANOS) {
            lookForStreams();
            return isStored(subject);
        }
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "Bridge {}: no JetStream stream matches the subject {}, so only current subscribers receive its messages; set remote.jetstream to true to wait for a stream, or to false to silence this warning",
                    site.name(),
                    subject);
        }
        return false;
    }

    private void lookForStreams() throws IOException, JetStreamApiException, InterruptedException {
        // request_timeout must not include the upload of the backlog
        roundTrip(connection);
        try {
            connection.jetStreamManagement(jetStream()).getStreams().stream()
                    .map(StreamInfo::getConfiguration)
                    .filter(stream -> !stream.getNoAck())
                    .flatMap(stream -> stream.getSubjects().stream())
                    .forEach(pattern -> stored.add(List.of(pattern.split("\\."))));
        } catch (IOException | JetStreamApiException e) {
            mayLook = !said.contains("Permissions Violation")
                    && !(e instanceof JetStreamApiException known && known.getApiErrorCode() == NOT_FOR_ACCOUNT);
            if (mayLook) {
                throw e;
            }
        }
        lookedNanos = System.nanoTime();
    }

    private static boolean matches(List<String> pattern, String[] tokens) {
        for (int i = 0; i < Math.min(pattern.size(), tokens.length); i++) {
            if (!pattern.get(i).equals("*") && !pattern.get(i).equals(tokens[i])) {
                return pattern.get(i).equals(">");
            }
        }
        return pattern.size() == tokens.length;
    }

    private void answered(Message answer, Inlet its) {
        Parcel parcel = unanswered.get(answer.getSubject());
        if (parcel == null) {
            return;
        }
        if (answer.isStatusMessage()) {
            if (isTemplated(parcel)) {
                missing.missed(String.valueOf(parcel.note()));
            }
            its.fail(new UnavailableException("no JetStream stream matches the subject " + parcel.note()));
            return;
        }
        try {
            new PublishAck(answer);
            acknowledged.put(parcel.route(), String.valueOf(parcel.note()));
            parcel.delivered();
        } catch (JetStreamApiException e) {
            JetStreamError error = JetStreamError.of(e.getApiErrorCode(), String.valueOf(e.getErrorDescription()));
            if (error == JetStreamError.MESSAGE || error == JetStreamError.STREAM && isTemplated(parcel)) {
                parcel.refused(e.getErrorDescription());
            } else {
                its.fail(
                        e.getErrorCode() == SERVICE_UNAVAILABLE || e.getErrorCode() == TOO_MANY_REQUESTS
                                ? new UnavailableException(Words.of(e))
                                : e);
            }
        } catch (IOException | RuntimeException e) {
            // some subscriber has answered, and the stream is still to
            return;
        }
        unanswered.remove(answer.getSubject());
    }

    /** A subject that the file names is waited for; one that a publisher has made up must not stop the others. */
    @Override
    public void errorOccurred(Connection which, String error) {
        super.errorOccurred(which, error);
        Matcher subject = FORBIDDEN.matcher(error);
        if (subject.find()) {
            unanswered.forEach((replyTo, parcel) -> {
                if (subject.group(1).equals(parcel.note())
                        && isTemplated(parcel)
                        && unanswered.remove(replyTo, parcel)) {
                    parcel.refused(error);
                }
            });
        }
    }

    @Override
    public void flush() {
        if (unconfirmed.isEmpty()) {
            return;
        }
        List<Parcel> batch = List.copyOf(unconfirmed);
        long ping = ++number;
        unconfirmed.clear();
        unconfirmedBytes = 0;
        pinged.put(ping, batch);
        SafePort.ping(connection).thenAccept(isAnswered -> {
            if (isAnswered && pinged.remove(ping) != null) {
                batch.forEach(Parcel::delivered);
            }
        });
    }

    @Override
    long largestInFlight() {
        return Stream.concat(
                        unanswered.values().stream(), pinged.values().stream().flatMap(List::stream))
                .mapToLong(parcel -> parcel.message().payload().length)
                .max()
                .orElse(0);
    }
}
