package org.rmqtt.link;

import java.util.ArrayList;
import java.util.List;

/** Lists the stages of an accepted connection, in the order in which they run. */
final class LinkStages {

    private LinkStages() {}

    /** Called on the connection's loop, before its CONNACK. */
    static List<LinkStage> of(LinkContext context, LinkPeer peer) {
        List<LinkStage> stages = new ArrayList<>();
        return stages;
    }
}
