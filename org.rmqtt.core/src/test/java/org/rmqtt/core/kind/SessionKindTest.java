package org.rmqtt.core.kind;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.rmqtt.state.InnerIds;

class SessionKindTest {

    @Test
    void parsesEveryFormOfClientId() {
        Map.<String, SessionKind>ofEntries(
                        Map.entry("pump/$link/a", SessionKind.Client.ORDINARY),
                        Map.entry("$tenant/acme/pump", SessionKind.Client.ORDINARY),
                        Map.entry("$link/plant", SessionKind.Client.LINK_SESSION),
                        Map.entry("$tenant/acme/$link/plant", SessionKind.Client.LINK_SESSION),
                        Map.entry("$link/plant/1", SessionKind.Client.LINK_CONTROL),
                        Map.entry("$tenant/acme/$link/plant/1", SessionKind.Client.LINK_CONTROL),
                        Map.entry(InnerIds.feed(0, "rmqtt-link/plant"), new SessionKind.LinkFeed(0)),
                        Map.entry(InnerIds.feed(2, "rmqtt-web-hook/a"), new SessionKind.PluginFeed(2)),
                        Map.entry(InnerIds.feed(0, "$queue/jobs"), new SessionKind.WorkQueue(0, "jobs")),
                        Map.entry(InnerIds.link(1, 2), new SessionKind.PeerQueue(1, 2)),
                        Map.entry(InnerIds.mailbox(1, "a"), SessionKind.Service.MAILBOX),
                        Map.entry(InnerIds.publisher(1, "a", 1), SessionKind.Service.PUBLISHER),
                        Map.entry(InnerIds.delayed(1), SessionKind.Service.DELAYED))
                .forEach((id, kind) -> assertThat(SessionKind.of(id)).as(id).isEqualTo(kind));
    }
}
