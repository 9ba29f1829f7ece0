package org.rmqtt.link;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.LinkConnection;
import org.rmqtt.api.link.SiteClaim;
import org.rmqtt.api.link.SiteHolder;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.security.AuthDecision;

/**
 * One concern of an accepted connection, with the semantics and the thread of {@link LinkConnection}. A stage sees only messages within
 * the grant, with the {@linkplain TopicMapping local} topics of this side, and those on the link's own topics.
 */
interface LinkStage {

    /** The stages are asked one after the other, until one denies. Those after an asynchronous one are asked on its thread. */
    default CompletionStage<AuthDecision> admit() {
        return CompletableFuture.completedFuture(AuthDecision.ALLOW);
    }

    /** Null leaves the decision to another stage. */
    default @Nullable SiteClaim claim(SiteHolder holder) {
        return null;
    }

    default void onConnected() {}

    /** Also if the connection was refused. */
    default void onClosed() {}

    /** A message on one of the link's own topics is refused unless a stage returns {@link LinkConnection#CONSUMED}. */
    default Interception onPublish(Message message) {
        return Interception.PROCEED;
    }

    default Interception onDeliver(Message message) {
        return Interception.PROCEED;
    }

    /** A filter of a SUBSCRIBE that is within the grant. The access rules may still deny it. */
    default void onSubscribe(String filter) {}
}
