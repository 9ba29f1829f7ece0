package org.rmqtt.link;

import org.rmqtt.api.link.SiteClaim;
import org.rmqtt.api.link.SiteHolder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks {@link SiteNames} whether an accepted connection may have its link's name, and tells {@link SubscriberWaits} of it. */
final class HolderStage implements LinkStage {

    private static final Logger LOG = LoggerFactory.getLogger(HolderStage.class);

    private final LinkContext context;
    private final LinkPeer peer;

    HolderStage(LinkContext context, LinkPeer peer) {
        this.context = context;
        this.peer = peer;
    }

    @Override
    public SiteClaim claim(SiteHolder holder) {
        String address = peer.client().connection().remoteText();
        SiteClaim claim =
                context.names().claim(peer.name(), peer.grant().duration("linger"), holder, peer.site(), address);
        if (!peer.isControl() && claim instanceof SiteClaim.Accept accept && accept.replacesSite()) {
            LOG.warn(
                    "Link {} passes from the site at {} to a site with other data at {}",
                    peer.name(),
                    holder.address(),
                    address);
        }
        return claim;
    }

    @Override
    public void onConnected() {
        if (!peer.isControl()) {
            context.waits().connected(peer.name());
        }
    }
}
