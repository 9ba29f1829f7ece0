package org.rmqtt.auth.http;

import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.http.HttpCalls;
import org.rmqtt.api.overload.ClientSource;
import org.rmqtt.api.overload.FairSlots;
import org.rmqtt.api.overload.PendingResult;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.support.Placeholder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests for one URL. A bounded number is in flight, the others take turns, and each has one deadline for all its attempts.
 * Thread-safe.
 */
final class Service {
    private static final Logger LOG = LoggerFactory.getLogger(Service.class);
    private static final int MAX_BYTES = 16 << 20;

    private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int TOO_MANY_REQUESTS = 429;

    /** What a proxy says when the service is away. Another error may be one client's, who is not to lock out all. */
    private static final Set<Integer> AWAY = Set.of(502, 503, 504);

    private final RequestForm form;
    private final HttpClient http;
    private final HttpConfig config;
    private final ScheduledExecutorService thread;
    private final AuthFigures tally;
    private final Duration timeout;
    private final Duration firstPause;
    private final CircuitBreaker breaker;
    private final FairSlots slots;
    private final AtomicLong loggedNanos = new AtomicLong(System.nanoTime() - LOG_NANOS);

    /** Why the last request did not reach the service; null if it did. */
    private volatile String outage;

    private final class Question {
        private final ClientSource source;
        private final int bytes;
        private final Supplier<HttpRequest> request;
        private final PendingResult<?> result;
        private final CompletableFuture<HttpResponse<byte[]>> response = new CompletableFuture<>();
        private final long deadline = System.nanoTime() + timeout.toNanos();
        private volatile boolean wasQueued;
        private int retries;

        Question(ClientSource source, int bytes, Supplier<HttpRequest> request, PendingResult<?> result) {
            this.source = source;
            this.bytes = bytes;
            this.request = request;
            this.result = result;
        }

        long leftNanos() {
            return deadline - System.nanoTime();
        }

        void fail(String why) {
            response.completeExceptionally(new IOException(why));
        }

        void unsent(String why) {
            tally.unsent().increment();
            fail(why);
        }
    }

    Service(RequestForm form, HttpClient http, HttpConfig config, ScheduledExecutorService thread, AuthFigures tally) {
        this.form = form;
        this.http = http;
        this.config = config;
        this.thread = thread;
        this.tally = tally;
        timeout = ConfigValues.parseDuration(config.http__timeout());
        firstPause = ConfigValues.parseDuration(config.http__retry_interval());
        slots = new FairSlots(config.concurrency__limit(), MAX_BYTES);
        breaker = new CircuitBreaker(
                config.circuit__breaker_failures(), ConfigValues.parseDuration(config.circuit__breaker_pause()));
    }

    /** Whether the service gets the user name. */
    boolean seesUsername() {
        return form.sendsUsername();
    }

    /**
     * Completes with what the answer means.
     *
     * @param ifError the result if there is no answer. Its argument is true if the service has answered, but {@code meaning} has failed
     */
    <T> CompletionStage<T> ask(
            ClientInfo client,
            Map<Placeholder, String> more,
            Function<Answer, T> meaning,
            Function<Boolean, T> ifError) {
        PendingResult<T> result = new PendingResult<>();
        int bytes = more.values().stream().mapToInt(String::length).sum();
        Question question = new Question(client.source(), bytes, () -> form.about(client, more), result);
        tally.open().increment();
        CompletableFuture<Answer> answer = question.response.thenApply(
                response -> Answer.of(response.statusCode(), response.headers(), response.body()));
        answer.thenApply(meaning).whenComplete((value, failure) -> {
            tally.open().decrement();
            if (question.response.isCancelled()) {
                // not ifError: that may allow, and a client must not skip its check by closing its output
                result.cancel(false);
            } else if (failure == null) {
                result.complete(value);
            } else {
                report(failure.getCause());
                result.complete(ifError.apply(!answer.isCompletedExceptionally()));
            }
        });
        enqueue(question);
        return result;
    }

    /** Whether the service fails for all clients. */
    boolean isDown() {
        return breaker.isOutage();
    }

    /** What is wrong with the service, until it answers a request again. */
    Optional<String> outage() {
        return Optional.ofNullable(outage).map(why -> form + ": " + why);
    }

    private void report(Throwable failure) {
        tally.errors().increment();
        long now = System.nanoTime();
        long last = loggedNanos.get();
        if (now - last >= LOG_NANOS && loggedNanos.compareAndSet(last, now)) {
            LOG.warn(
                    "HTTP auth request to {} failed: {} ({} failures so far)",
                    form,
                    failure.getMessage(),
                    tally.errors().sum());
        }
    }

    private void enqueue(Question question) {
        Consumer<FairSlots.Request> start = granted -> thread.execute(() -> send(question, granted));
        FairSlots.Request slot =
                slots.request(question.source, start, () -> question.unsent("the request queue is full"));
        if (slot.acquire(question.bytes)) {
            start.accept(slot);
            return;
        }
        question.wasQueued = true;
        if (slot.waitsForOwnUser()) {
            question.result.markThrottled();
        }
        Future<?> timer = thread.schedule(
                () -> {
                    if (slot.abandon()) {
                        question.unsent("timeout in the queue: concurrency_limit was reached for all of http_timeout");
                    }
                },
                question.leftNanos(),
                TimeUnit.NANOSECONDS);
        question.response.whenComplete((response, failure) -> timer.cancel(false));
        question.result.onAbandoned(() -> {
            if (slot.abandon()) {
                question.response.cancel(false);
            }
        });
    }

    private void send(Question question, FairSlots.Request slot) {
        if (!breaker.admits(question.source, System.nanoTime())) {
            slot.release();
            question.unsent("the circuit breaker is open because the service did not respond");
            return;
        }
        tally.requests().increment();
        Duration left = Duration.ofNanos(question.leftNanos());
        CompletableFuture.completedFuture(question)
                .thenCompose(asked -> HttpCalls.send(http, asked.request.get(), left, Answer.MAX_BYTES + 1, thread))
                .whenCompleteAsync(
                        (response, failure) -> {
                            if (failure == null && response.statusCode() < 400) {
                                slot.succeeded();
                            } else {
                                slot.failed();
                            }
                            slot.release();
                            if (failure == null) {
                                answered(question, response);
                            } else {
                                failed(question, failure.getCause(), left);
                            }
                        },
                        thread);
    }

    private void failed(Question question, Throwable failure, Duration allowed) {
        if (failure instanceof HttpTimeoutException
                && question.wasQueued
                && allowed.compareTo(timeout.dividedBy(2)) < 0) {
            // it has spent most of its time in the queue, which says nothing about the service
            question.fail(describe(failure));
            return;
        }
        if (failure instanceof ConnectException
                || failure instanceof UnknownHostException
                || failure instanceof SSLHandshakeException) {
            breaker.failedToConnect(question.source, System.nanoTime());
        } else {
            breaker.failed(question.source, System.nanoTime());
        }
        outage = describe(failure);
        retry(question, outage);
    }

    /** Other messages may quote the request or what came for it. */
    private static String describe(Throwable failure) {
        if (failure instanceof HttpTimeoutException || failure instanceof SSLException) {
            return failure.getMessage();
        }
        return failure instanceof ConnectException
                ? "the service is unreachable"
                : "the request was aborted (" + failure.getClass().getSimpleName() + ")";
    }

    private void answered(Question question, HttpResponse<byte[]> response) {
        int status = response.statusCode();
        if (AWAY.contains(status)) {
            breaker.failed(question.source, System.nanoTime());
            outage = "HTTP status " + status;
        } else {
            breaker.answered();
            outage = null;
        }
        if (status >= 500 || status == TOO_MANY_REQUESTS) {
            retry(question, "HTTP status " + status);
        } else {
            question.response.complete(response);
        }
    }

    private void retry(Question question, String why) {
        long pause = (long) (firstPause.toNanos() * Math.pow(config.http__retry_backoff(), question.retries));
        if (question.result.isAbandoned()) {
            question.response.cancel(false);
        } else if (question.retries++ < config.http__retry_times() && pause < question.leftNanos()) {
            tally.retries().increment();
            thread.schedule(() -> enqueue(question), pause, TimeUnit.NANOSECONDS);
        } else {
            question.fail(why);
        }
    }
}
