package org.rmqtt.session.storage.redis;

import java.io.IOException;
import java.util.Hashtable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.plugin.Readiness;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Offers a journal in Redis to the broker as soon as Redis is there, and anew when Redis has lost what it had: then the broker
 * writes everything again. On a thread of its own, since Redis may take its time.
 */
final class Offer implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(Offer.class);
    private static final String PLUGIN = "rmqtt-session-storage";

    /** Of the largest heap; what is not confirmed yet is mostly in the memory for messages anyway. */
    private static final int WAITING_PART = 16;

    /** Of the largest heap, for what is sent again if Redis has lost it. */
    private static final int REMEMBERED_PART = 64;

    /** Longer than the broker needs for what it has left to say. */
    private static final long PATIENCE_MILLIS = 90_000;

    private final BundleContext context;
    private final RedisJournal journal;
    private final ServiceRegistration<Readiness> readiness;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();

    /** A permit for each reason to look again. */
    private final Semaphore news = new Semaphore(0);

    private final Thread thread = new Thread(this, "rmqtt-redis-offer");
    private volatile boolean isOffered;
    private volatile boolean isEnding;

    Offer(BundleContext context, RedisPlace place, RedisStore.User user, int minReplicas) {
        this.context = context;
        long memory = Runtime.getRuntime().maxMemory();
        RedisStore store = new RedisStore(
                place.servers(), place.timeoutMillis(), place.prefix(), user, memory / REMEMBERED_PART, minReplicas);
        journal = new RedisJournal(store, memory / WAITING_PART, news::release);
        readiness = context.registerService(Readiness.class, readiness(), new Hashtable<>());
        thread.setDaemon(true);
        thread.start();
    }

    private Readiness readiness() {
        return new Readiness() {
            @Override
            public String plugin() {
                return PLUGIN;
            }

            @Override
            public CompletionStage<Void> ready() {
                return ready;
            }

            @Override
            public String trouble() {
                return isOffered ? "" : journal.trouble();
            }
        };
    }

    @Override
    public void run() {
        try {
            journal.await();
            while (!isEnding) {
                // the broker has taken everything back when this returns
                ServiceRegistration<Journal> registration =
                        context.registerService(Journal.class, journal, new Hashtable<>());

                isOffered = true;
                ready.complete(null);
                news.acquire();
                registration.unregister();
            }
        } catch (IOException e) {
            LOG.debug("The plug-in was stopped before Redis became available", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        journal.close();
    }

    /** The broker writes what it has left to say, and only then the journal ends. */
    void end() {
        isEnding = true;
        if (!isOffered) {
            journal.giveUp();
        }
        news.release();
        try {
            thread.join(PATIENCE_MILLIS);
            journal.giveUp();
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        ready.complete(null);
        readiness.unregister();
    }
}
