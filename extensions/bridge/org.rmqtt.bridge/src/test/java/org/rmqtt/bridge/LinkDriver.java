package org.rmqtt.bridge;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.Publisher;
import org.rmqtt.api.mqtt.Message;

/** The real outlet and inlet with a model feed, for tests that run the link of another bundle in simulated time. */
public final class LinkDriver {
    public final Site site;
    public final List<Message> received = new ArrayList<>();
    public final List<Message> deadLetters = new ArrayList<>();
    private final List<Rejection> rejections = new ArrayList<>();
    private final ModelFeed feed;
    private final Outlet outlet;
    private boolean isWoken;

    /** The duplicate filter of a persistent subscriber. */
    private final Set<Long> numbers = new HashSet<>();

    public LinkDriver(Table settings, List<Route> routes, LongSupplier clock) {
        BrokerRuntime runtime = (BrokerRuntime) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {BrokerRuntime.class},
                (proxy, method, arguments) -> method.getName().equals("nodeId") ? 1L : new Recorder());
        feed = new ModelFeed(settings.number("max_inflight"));
        site = new Site(null, runtime, "model-egress-x", settings, new Meters("model"), () -> isWoken = true);
        site.setFeed(feed);
        site.setDeadLetters(new ModelFeed(1));
        outlet = new Outlet(site, routes, Duration.ofDays(7), clock, new SplittableRandom(1));
    }

    /** Persists the feed in a journal from now on. */
    public void persist(ModelJournal journal) {
        feed.recover(journal);
    }

    /** Continues after the crash of another driver, with what its journal and its subscriber have. */
    public void recover(ModelJournal journal, LinkDriver crashed) {
        journal.crash();
        feed.recover(journal);
        received.addAll(crashed.received);
        numbers.addAll(crashed.numbers);
    }

    public void publish(Message message) {
        feed.add(message);
    }

    /** Retries the incoming dead letters. */
    public void retryDeadLetters(RetryRouter router) {
        List<Rejection> due = List.copyOf(rejections);
        rejections.clear();
        deadLetters.clear();
        for (Rejection letter : due) {
            var unused = site.inlet().retry(letter, router);
        }
    }

    /** Whether the thread of the bridge would wake up early. */
    public boolean isWoken() {
        feed.offerTo(outlet::offer);
        return isWoken;
    }

    /** One turn of that thread. It throws if the link has failed. */
    public void step(Link link) throws Exception {
        isWoken = false;
        outlet.sweep();
        site.inlet().check();
        outlet.send(link);
    }

    public void failed(Link link, Throwable cause) {
        outlet.linkFailed(link, cause);
        site.renewInlet();
        outlet.rewind(false);
    }

    private final class Recorder implements Publisher {
        @Override
        public CompletionStage<Void> append(Feed target, Message message) {
            rejections.add(Rejection.decode(message));
            deadLetters.add(rejections.getLast().message());
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<Void> publish(Message message, Duration delay) {
            received.add(message);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<Void> publishOnce(Message message, Duration delay, CompletionStage<?> recorded) {
            return recorded.thenRun(() -> {
                if (numbers.add(message.number())) {
                    received.add(message);
                }
            });
        }

        @Override
        public boolean isBusy() {
            return false;
        }

        @Override
        public void close() {}
    }
}
