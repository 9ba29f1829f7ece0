package org.rmqtt.link;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.rmqtt.api.link.SiteClaim;
import org.rmqtt.api.link.SiteHolder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives each link name to one site at a time, and reports the others. Thread-safe. */
final class SiteNames {

    /**
     * A clone of a running site looks like its restart. The holder is therefore disconnected, and has this time to reconnect, which shows
     * that it is alive.
     */
    static final Duration PROBATION = Duration.ofSeconds(3);

    private static final Logger LOG = LoggerFactory.getLogger(SiteNames.class);
    private static final int MAX_RIVALS = 16;

    /** A conflict is over when the refused site has missed two retries by this time. */
    private static final Duration RETRY_MARGIN = Duration.ofSeconds(3);

    private record Conflict(String instance, String text, long endNanos) {}

    private final LongSupplier clock;
    private final long startNanos;
    private final Map<String, Conflict> conflicts = new ConcurrentHashMap<>();

    SiteNames(LongSupplier clock) {
        this.clock = clock;
        this.startNanos = clock.getAsLong();
    }

    /** Decides on an authenticated connection. */
    SiteClaim claim(String name, Duration linger, SiteHolder holder, SiteIdentity site, String address) {
        long now = clock.getAsLong();
        // a site cannot connect while this side is down
        boolean isReserved =
                holder.isConnected() || Math.min(holder.offline().toNanos(), now - startNanos) < linger.toNanos();
        Optional<SiteClaim> accepted = decide(holder, isReserved, site);
        String instance = site.instance();
        if (accepted.isPresent()) {
            conflicts.computeIfPresent(name, (key, known) -> known.instance.equals(instance) ? null : known);
            return accepted.get();
        }
        String owner = "the site at " + holder.address()
                + (holder.isConnected()
                        ? " is connected with this link name"
                        : " had this link name less than " + linger.toSeconds() + " s ago");
        String text = "refuses another site at " + address + ": " + owner + "; give each site its own name";
        if (warning(name).isEmpty()) {
            LOG.warn("Link {} {}", name, text);
        }
        conflicts.values().removeIf(known -> now - known.endNanos >= 0);
        conflicts.put(
                name,
                new Conflict(
                        instance,
                        text,
                        now + site.retry().multipliedBy(2).plus(RETRY_MARGIN).toNanos()));
        return new SiteClaim.Refuse(owner);
    }

    private static Optional<SiteClaim> decide(SiteHolder holder, boolean isReserved, SiteIdentity site) {
        SiteIdentity held = SiteIdentity.parse(holder.site()).orElse(null);
        if (held == null) {
            return accept(site, List.of(), List.of());
        }
        if (site.instance().equals(held.instance())) {
            return accept(site, held.earlier(), held.rivals());
        }
        boolean isRival = held.rivals().stream().anyMatch(site::descendsFrom);
        if (!isRival && isOtherNodeOf(held, site, holder.isConnected())) {
            return accept(site, List.of(), held.rivals());
        }
        if (!isRival && site.descendsFrom(held.instance())) {
            return Optional.of(new SiteClaim.Accept(
                    site.asHolder(isReserved ? List.of(held.instance()) : List.of(), held.rivals()),
                    false,
                    holder.isConnected() ? PROBATION : Duration.ZERO));
        }
        if (held.earlier().contains(site.instance())) {
            // it still runs, so the holder is its clone and not its restart
            List<String> rivals = new ArrayList<>(held.rivals());
            rivals.add(0, held.instance());
            return accept(site, List.of(), rivals.subList(0, Math.min(rivals.size(), MAX_RIVALS)));
        }
        return isReserved ? Optional.empty() : replace(site.asHolder(List.of(), List.of()));
    }

    /** A cluster that has the node id of a standalone holder is the one that this has joined, unless it is still connected. */
    private static boolean isOtherNodeOf(SiteIdentity held, SiteIdentity site, boolean isConnected) {
        if (site.cluster().isEmpty() || site.node().equals(held.node())) {
            return false;
        }
        return held.cluster().isEmpty()
                ? !isConnected && site.nodes().contains(held.node())
                : held.cluster().equals(site.cluster());
    }

    private static Optional<SiteClaim> accept(SiteIdentity site, List<String> succeeded, List<String> rivals) {
        return Optional.of(new SiteClaim.Accept(site.asHolder(succeeded, rivals), false, Duration.ZERO));
    }

    private static Optional<SiteClaim> replace(String site) {
        return Optional.of(new SiteClaim.Accept(site, true, Duration.ZERO));
    }

    /** Names both sites while one is being refused; empty otherwise. */
    String warning(String name) {
        Conflict known = conflicts.get(name);
        return known == null || clock.getAsLong() - known.endNanos >= 0 ? "" : known.text;
    }
}
