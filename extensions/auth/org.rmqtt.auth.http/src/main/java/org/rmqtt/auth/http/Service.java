package org.rmqtt.auth.http;

import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.http.HttpCalls;
import org.rmqtt.api.security.ClientInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The questions for one URL: a bounded number is under way, the others wait, and each has one deadline. Any thread may ask; the rest
 * is confined to the plug-in's thread.
 */
final class Service {
    private static final Logger LOG = LoggerFactory.getLogger(Service.class);
    private static final int MAX_BYTES = 16 << 20;

    /** What a question counts as beside its texts, which bounds their number. */
    private static final int BYTES_OF_ONE = 1024;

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
    private final Semaphore room = new Semaphore(MAX_BYTES);
    private final Set<Question> waiting = new LinkedHashSet<>();
    private final AtomicLong loggedNanos = new AtomicLong(System.nanoTime() - LOG_NANOS);
    private int underWay;

    /** Why the last request did not reach the service; null if it did. */
    private volatile String outage;

    private final class Question {
        private final Supplier<HttpRequest> request;
        private final CompletableFuture<HttpResponse<byte[]>> response = new CompletableFuture<>();
        private final long deadline = System.nanoTime() + timeout.toNanos();
        private Future<?> timer;
        private int retries;

        Question(Supplier<HttpRequest> request) {
            this.request = request;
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
        breaker = new CircuitBreaker(
                config.circuit__breaker_failures(), ConfigValues.parseDuration(config.circuit__breaker_pause()));
    }

    /** Completes with what the answer means, or with {@code ifError} if there is none that can be used. */
    <T> CompletionStage<T> ask(ClientInfo client, Map<String, String> more, Function<Answer, T> meaning, T ifError) {
        Question question = new Question(() -> form.about(client, more));
        int bytes = BYTES_OF_ONE
                + client.clientId().length()
                + String.valueOf(client.username()).length()
                + more.values().stream().mapToInt(String::length).sum();
        if (room.tryAcquire(bytes)) {
            tally.open().increment();
            question.response.whenComplete((response, failure) -> {
                room.release(bytes);
                tally.open().decrement();
            });
            thread.execute(() -> enqueue(question));
        } else {
            question.unsent("the request queue is full");
        }
        return question.response
                .thenApply(response ->
                        meaning.apply(Answer.of(response.statusCode(), response.headers(), response.body())))
                .exceptionally(failure -> {
                    report(failure.getCause());
                    return ifError;
                });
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
        waiting.add(question);
        question.timer = thread.schedule(
                () -> {
                    waiting.remove(question);
                    question.unsent("timeout in the queue: concurrency_limit was reached for all of http_timeout");
                },
                question.leftNanos(),
                TimeUnit.NANOSECONDS);
        sendWaiting();
    }

    private void sendWaiting() {
        while (!waiting.isEmpty() && underWay < config.concurrency__limit()) {
            Question question = waiting.iterator().next();
            waiting.remove(question);
            question.timer.cancel(false);
            if (breaker.admits(System.nanoTime())) {
                send(question);
            } else {
                question.unsent("the circuit breaker is open because the service did not respond");
            }
        }
    }

    private void send(Question question) {
        underWay++;
        tally.requests().increment();
        Duration left = Duration.ofNanos(question.leftNanos());
        CompletableFuture.completedFuture(question)
                .thenCompose(asked -> HttpCalls.send(http, asked.request.get(), left, Answer.MAX_BYTES + 1, thread))
                .whenCompleteAsync(
                        (response, failure) -> {
                            underWay--;
                            if (failure == null) {
                                answered(question, response);
                            } else {
                                breaker.failed(System.nanoTime());
                                outage = describe(failure.getCause());
                                retry(question, outage);
                            }
                            sendWaiting();
                        },
                        thread);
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
            breaker.failed(System.nanoTime());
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
        if (question.retries++ < config.http__retry_times() && pause < question.leftNanos()) {
            tally.retries().increment();
            thread.schedule(() -> enqueue(question), pause, TimeUnit.NANOSECONDS);
        } else {
            question.fail(why);
        }
    }
}
