package org.rmqtt.link;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.LinkConnection;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.link.SiteClaim;
import org.rmqtt.api.link.SiteHolder;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authorizer;

/**
 * Confines one accepted connection to its grant, maps its topics, and runs its {@link LinkStage}s. A control connection has only the link's
 * own topics. Confined to the connection's loop.
 */
final class GrantedConnection implements LinkConnection {

    private static final Interception NOT_IN =
            Interception.refuse(ReasonCode.NOT_AUTHORIZED, "the topic is outside \"in\" of the link's grant");
    private static final Interception NOT_OUT =
            Interception.refuse(ReasonCode.NOT_AUTHORIZED, "the topic is outside \"out\" of the link's grant");
    private static final Interception RESERVED =
            Interception.refuse(ReasonCode.NOT_AUTHORIZED, "the topic is reserved for links");
    private static final Interception TOO_LONG =
            Interception.refuse(ReasonCode.TOPIC_NAME_INVALID, "the topic is too long with the grant's prefix");

    private final TopicMapping mapping;
    private final ActiveGrant grant;
    private final GrantScope in;
    private final GrantScope out;
    private final LinkStage[] stages;
    private final boolean isControl;
    private final boolean hasWill;
    private volatile String ownRevocation = "";

    GrantedConnection(LinkPeer peer, ActiveGrant grant, List<LinkStage> stages) {
        this.mapping = peer.mapping();
        this.grant = grant;
        this.isControl = peer.isControl();
        this.in = isControl ? GrantScope.EMPTY : grant.in();
        this.out = isControl ? GrantScope.EMPTY : grant.out();
        this.stages = stages.toArray(LinkStage[]::new);
        this.hasWill = peer.connect().will() != null;
    }

    /** Ends this connection only. Any thread. */
    void revoke(String reason) {
        ownRevocation = reason;
    }

    private String revocationReason() {
        return ownRevocation.isEmpty() ? grant.revocation() : ownRevocation;
    }

    @Override
    public CompletionStage<AuthDecision> admit() {
        // a will could be published after the grant is gone
        CompletionStage<AuthDecision> result = CompletableFuture.completedFuture(
                hasWill
                        ? new AuthDecision.Deny(ReasonCode.NOT_AUTHORIZED, "a link cannot have a will")
                        : AuthDecision.ALLOW);
        for (LinkStage stage : stages) {
            result = result.thenCompose(before ->
                    before instanceof AuthDecision.Deny ? CompletableFuture.completedFuture(before) : stage.admit());
        }
        return result;
    }

    @Override
    public SiteClaim claim(SiteHolder holder) {
        for (LinkStage stage : stages) {
            SiteClaim claim = stage.claim(holder);
            if (claim != null) {
                return claim;
            }
        }
        return SiteClaim.UNIDENTIFIED;
    }

    @Override
    public Optional<AuthDecision.Deny> revocation() {
        String reason = revocationReason();
        return reason.isEmpty()
                ? Optional.empty()
                : Optional.of(new AuthDecision.Deny(ReasonCode.SERVER_UNAVAILABLE, reason));
    }

    /** Null unless the connection is revoked, and the core has yet to close it. */
    private @Nullable Interception disconnect() {
        String reason = revocationReason();
        return reason.isEmpty() ? null : new Interception.Refuse(ReasonCode.ADMINISTRATIVE_ACTION, reason, true);
    }

    @Override
    public void onConnected() {
        if (isControl) {
            grant.addControl(this);
        }
        for (LinkStage stage : stages) {
            stage.onConnected();
        }
    }

    @Override
    public void onClosed() {
        if (isControl) {
            grant.removeControl(this);
        }
        for (LinkStage stage : stages) {
            stage.onClosed();
        }
    }

    @Override
    public Interception onPublish(Message message) {
        Interception disconnect = disconnect();
        if (disconnect != null) {
            return disconnect;
        }
        boolean isOwn = message.topic().startsWith(LinkIds.PREFIX);
        if (!isOwn && !in.matches("", message.topic())) {
            grant.withheld().increment();
            return NOT_IN;
        }
        Message current = isOwn ? message : mapping.siteToLocal(message);
        if (current == null) {
            return TOO_LONG;
        }
        for (LinkStage stage : stages) {
            Interception answer = stage.onPublish(current);
            switch (answer) {
                case Interception.Proceed _ -> {}
                case Interception.Replace(Message replacement) -> current = replacement;
                case Interception.Refuse _, Interception.Later _ -> {
                    return answer;
                }
            }
        }
        return isOwn ? RESERVED : result(message, current);
    }

    @Override
    public Interception onDeliver(Message message) {
        boolean isOwn = message.topic().startsWith(LinkIds.PREFIX);
        // the last announcement tells the other side why the link ends
        Interception disconnect = isOwn ? null : disconnect();
        if (disconnect != null) {
            return disconnect;
        }
        if (isOwn ? !isFromPlugin(message.origin()) : !out.matches(mapping.prefix(), message.topic())) {
            grant.withheld().increment();
            return NOT_OUT;
        }
        Message current = message;
        for (LinkStage stage : stages) {
            Interception answer = stage.onDeliver(current);
            switch (answer) {
                case Interception.Proceed _ -> {}
                case Interception.Replace(Message replacement) -> current = replacement;
                case Interception.Refuse _, Interception.Later _ -> {
                    return answer;
                }
            }
        }
        Message sent = isOwn ? current : mapping.localToSite(current);
        return sent == null ? NOT_OUT : result(message, sent);
    }

    private static boolean isFromPlugin(Origin origin) {
        return origin.kind() == Origin.Kind.SYSTEM && LinkIds.PLUGIN.equals(origin.clientId());
    }

    @SuppressWarnings("ReferenceEquality")
    private static Interception result(Message before, Message after) {
        return before == after ? Interception.PROCEED : Interception.replace(after);
    }

    @Override
    public Optional<String> onFilter(String filter, boolean isUnsubscribe) {
        String local = mapping.siteToLocal(filter);
        if (local == null || isUnsubscribe) {
            return Optional.ofNullable(local);
        }
        // as a member of a shared group or a work queue, a site would take messages from this side's clients
        boolean isPlain = TopicFilter.parse(filter)
                .filter(parsed -> parsed.kind() == TopicFilter.Kind.PLAIN)
                .isPresent();
        if (!isPlain || !out.covers(filter)) {
            return Optional.empty();
        }
        for (LinkStage stage : stages) {
            stage.onSubscribe(local);
        }
        return Optional.of(local);
    }

    /** A subscription from before the grant was narrowed stays until the site has replaced it, so that there is no gap. */
    @Override
    public boolean permits(Authorizer.Action action, String topic) {
        if (action == Authorizer.Action.PUBLISH) {
            return in.matches(mapping.prefix(), topic);
        }
        String filter = mapping.localToSite(topic);
        return filter != null && out.overlaps(filter);
    }
}
