package org.rmqtt.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.link.SiteClaim;
import org.rmqtt.api.link.SiteHolder;

class SiteNamesTest {
    private static final Duration LINGER = Duration.ofSeconds(30);
    private static final String FIRST = "instance=a1 node=1 retry=5";
    private static final String OTHER = "instance=b1 node=1 retry=5";

    private long now;
    private SiteNames names = new SiteNames(() -> now);
    private String stored = "";
    private boolean isConnected;
    private long disconnectedNanos;

    /** A data connection. */
    private SiteClaim dial(String identity) {
        SiteHolder holder = new SiteHolder(
                stored, "10.0.0.1:1", isConnected, Duration.ofNanos(isConnected ? 0 : now - disconnectedNanos));
        SiteClaim claim =
                names.claim("n", LINGER, holder, SiteIdentity.parse(identity).orElseThrow(), "10.0.0.2:2");
        if (claim instanceof SiteClaim.Accept accept) {
            stored = accept.site();
            isConnected = true;
        }
        return claim;
    }

    private SiteClaim.Accept admitted(String identity) {
        SiteClaim claim = dial(identity);
        assertThat(claim).as(identity).isInstanceOf(SiteClaim.Accept.class);
        return (SiteClaim.Accept) claim;
    }

    private void refused(String identity) {
        assertThat(dial(identity)).as(identity).isInstanceOf(SiteClaim.Refuse.class);
    }

    private void disconnect() {
        isConnected = false;
        disconnectedNanos = now;
    }

    private void elapse(long seconds) {
        now += Duration.ofSeconds(seconds).toNanos();
    }

    @Test
    void theSameSiteIsNeverRefused() {
        admitted(FIRST);
        for (String same : List.of(
                FIRST,
                "instance=a2 earlier=a1 node=1",
                "instance=a4 earlier=a3,a2,a1 node=1",
                "instance=a4 earlier=a3,a2,a1 node=1 cluster=c nodes=1,2",
                "instance=x1 node=2 cluster=c nodes=2,3",
                "instance=a4 earlier=a3,a2,a1 node=1 cluster=c nodes=1,2,3")) {
            assertThat(admitted(same).replacesSite()).isFalse();
        }
        assertThat(names.warning("n")).isEmpty();
    }

    @Test
    void anotherNodeMayDialFirstAfterTheHolderHasJoinedItsCluster() {
        String member = "instance=x1 node=2 cluster=c nodes=1,2";
        admitted(FIRST);
        refused(member);
        disconnect();
        refused("instance=y1 node=2 cluster=d nodes=2,3");
        admitted(member);
        refused("instance=y1 node=3 cluster=d nodes=2,3");
    }

    @Test
    void anotherSiteIsAdmittedAfterLinger() {
        admitted(FIRST);
        elapse(100);
        refused(OTHER);
        assertThat(names.warning("n")).contains("10.0.0.1:1", "10.0.0.2:2");
        disconnect();
        elapse(29);
        refused(OTHER);
        elapse(1);
        assertThat(admitted(OTHER).replacesSite()).isTrue();
        assertThat(names.warning("n")).isEmpty();
        refused(FIRST);
    }

    @Test
    void theTimeThatThisSideWasDownDoesNotCount() {
        admitted(FIRST);
        disconnect();
        elapse(1000);
        names = new SiteNames(() -> now);
        refused(OTHER);
        admitted(FIRST);
    }

    @Test
    void theWarningLastsWhileTheOtherSiteRetries() {
        admitted(FIRST);
        refused("instance=b1 node=1 retry=60");
        elapse(61);
        admitted(FIRST);
        assertThat(names.warning("n")).isNotEmpty();
        elapse(120);
        assertThat(names.warning("n")).isEmpty();
    }

    @Test
    void aCopyOfAStoppedSiteIsRefusedOnceTheOriginalHasConnected() {
        admitted(FIRST);
        disconnect();
        assertThat(admitted("instance=a2 earlier=a1 node=1").probation()).isZero();
        refused("instance=c1 earlier=a1 node=1");
        disconnect();
        refused("instance=c1 earlier=a1 node=1");
    }

    @Test
    void aCopyOfARunningSiteLosesTheNameWhenTheOriginalReconnects() {
        admitted(FIRST);
        assertThat(admitted("instance=c1 earlier=a1 node=1").probation()).isEqualTo(SiteNames.PROBATION);
        assertThat(admitted(FIRST).replacesSite()).isFalse();
        refused("instance=c1 earlier=a1 node=1");
        refused("instance=c2 earlier=c1,a1 node=1");
        admitted("instance=a2 earlier=a1 node=1");
        refused("instance=c2 earlier=c1,a1 node=1");
    }

    @Test
    void aStoredSessionWithoutAHolderGoesToTheFirstSite() {
        isConnected = true;
        assertThat(admitted(FIRST).replacesSite()).isFalse();
    }

    @Test
    void aMalformedIdentityIsNone() {
        for (String text : List.of("=", "instance=", "instance=a\nb", "instance=a node=" + "1".repeat(9000))) {
            assertThat(SiteIdentity.parse(text)).isEmpty();
        }
        assertThat(SiteIdentity.parse("instance=a retry=99999999999999999999 later=key"))
                .map(SiteIdentity::text)
                .hasValue("instance=a");
    }
}
