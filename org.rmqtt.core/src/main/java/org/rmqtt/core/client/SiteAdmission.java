package org.rmqtt.core.client;

import java.time.Duration;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.link.SiteClaim;
import org.rmqtt.api.link.SiteHolder;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.kind.SessionKind;
import org.rmqtt.core.session.LastConnects;
import org.rmqtt.core.session.LoopContext;
import org.rmqtt.core.session.Session;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.LastConnect;

/**
 * Carries out the {@link SiteClaim} of one CONNECT of a link. The holder of a link's name is part of its session's {@link LastConnect}, so it
 * changes with the claim, and all nodes know it, also after a restart. Confined to the connection's loop.
 */
final class SiteAdmission {
    /** Null if the plug-in has failed. */
    private final @Nullable SiteClaim claim;

    private final boolean isData;
    private boolean hasBegunProbation;

    private SiteAdmission(@Nullable SiteClaim claim, boolean isData) {
        this.claim = claim;
        this.isData = isData;
    }

    /** Asks the plug-in about an authenticated client with a mounted id. */
    static SiteAdmission of(LinkGuard link, LoopContext context, String clientId) {
        boolean isData = SessionKind.of(clientId) == SessionKind.Client.LINK_SESSION;
        int name = clientId.indexOf(LinkIds.PREFIX) + LinkIds.PREFIX.length();
        String sessionId = isData ? clientId : clientId.substring(0, clientId.indexOf('/', name));
        return new SiteAdmission(link.claim(holder(context, sessionId)), isData);
    }

    private static SiteHolder holder(LoopContext context, String sessionId) {
        ClientRecord record = context.delivery().routing().client(sessionId);
        if (record == null) {
            return SiteHolder.NONE;
        }
        boolean isOnline = record.isOnline();
        // a clock that was set back must not reserve the name for that long
        long offlineMillis = isOnline ? 0 : Math.abs(context.env().currentTimeMillis() - record.timeMillis());
        LastConnect last = record.lastConnect();
        return new SiteHolder(
                last.proto().getLinkSite(),
                LastConnects.address(sessionId, last),
                isOnline,
                Duration.ofMillis(offlineMillis));
    }

    /** Null if the site may connect. */
    @Nullable
    Refusal refusal() {
        return switch (claim) {
            case null -> LinkGuard.UNAVAILABLE;
            case SiteClaim.Accept _ -> null;
            case SiteClaim.Refuse refusal -> new Refusal(ReasonCode.CLIENT_IDENTIFIER_NOT_VALID, refusal.reason());
        };
    }

    /** What is stored of the CONNECT, with the site as the holder. */
    LastConnect stored(LastConnect connect) {
        return isData && connect.isKnown() && claim instanceof SiteClaim.Accept accept
                ? LastConnect.of(
                        connect.proto().toBuilder().setLinkSite(accept.site()).build())
                : connect;
    }

    /** How long the connection waits before it gets the session; zero from the second call on. */
    Duration takeProbation() {
        boolean isFirst = !hasBegunProbation;
        hasBegunProbation = true;
        return isFirst && isData && claim instanceof SiteClaim.Accept accept ? accept.probation() : Duration.ZERO;
    }

    /** A message with a packet identifier that another site has left open would be taken for a repeat, and lost. */
    void onClaimed(Session session) {
        if (isData && claim instanceof SiteClaim.Accept accept && accept.replacesSite()) {
            session.releaseAll();
        }
    }
}
