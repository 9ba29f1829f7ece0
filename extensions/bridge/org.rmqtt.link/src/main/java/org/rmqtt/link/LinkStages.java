package org.rmqtt.link;

import java.util.ArrayList;
import java.util.List;

/** Lists the stages of an accepted connection, in the order in which they run. */
final class LinkStages {

    private LinkStages() {}

    /** Called on the connection's loop, before its CONNACK. */
    static List<LinkStage> of(LinkContext context, LinkPeer peer) {
        List<LinkStage> stages = new ArrayList<>();
        stages.add(new StatusGuard());
        stages.add(new HolderStage(context, peer));
        stages.add(new EchoFilter());
        stages.add(new RetainedLinkStage(context, peer));
        // last, since a stamp is lost with a message that a later stage refuses
        if (peer.isControl()) {
            stages.add(new InterestRequests(context, peer.client().clientId()));
        } else {
            stages.add(new InterestStamps(context.filters().cursor(Announcer.incoming(peer.grant(), peer.mapping()))));
        }
        return stages;
    }
}
