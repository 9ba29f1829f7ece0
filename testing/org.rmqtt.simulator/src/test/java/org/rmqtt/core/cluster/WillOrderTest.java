package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.packet.Will;
import org.rmqtt.state.Command;

/** A client that comes back waits for its will until every node has it that is to have it. */
class WillOrderTest {
    private static final long LONG = 3_600_000;

    private final TestCluster nodes = new TestCluster(3);

    private Command.Claim claim(long node, long connection) {
        Will will = new Will("t", new byte[] {'w'}, QoS.AT_MOST_ONCE, false, 0, MessageProperties.NONE);
        return new Command.Claim(nodes.ref(node), "mortal", connection, true, 0, will, 100, 1);
    }

    private CompletableFuture<Void> back(long node, long limitMillis) {
        CompletableFuture<Void> goesOn = new CompletableFuture<>();
        TestNode at = nodes.node(node);
        long epoch = at.cluster.replica.client("mortal").epoch();
        at.loop().execute(() -> at.wills()
                .whenPublished("mortal", epoch, at.loop(), limitMillis, () -> goesOn.complete(null)));
        at.settle();
        return goesOn;
    }

    @Test
    void aWillIsOwedUntilTheNodesOfItsSubscribersHaveIt() {
        nodes.connect("subscriber", 2);
        nodes.apply(claim(1, 1));
        nodes.net().mute(1, 2);
        nodes.apply(claim(3, 2));
        CompletableFuture<Void> back = back(3, LONG);
        nodes.settle();
        assertThat(back).isNotDone();
        nodes.net().place(1).unreachable.remove(2L);
        nodes.await(back);
        nodes.awaitHeld("subscriber", 2, "w");
    }

    @Test
    void aClientDoesNotWaitForEverForANodeThatIsSilent() {
        nodes.apply(claim(1, 1));
        nodes.kill(1);
        nodes.apply(claim(3, 2));
        assertThat(back(3, LONG)).isNotDone();
        nodes.await(back(3, 1));
    }

    @Test
    void theWillOfADeadNodeIsPublishedByAnotherOneBeforeItsClientGoesOn() {
        nodes.connect("subscriber", 2);
        nodes.apply(claim(1, 1));
        Command.NodeRef dead = nodes.ref(1);
        nodes.kill(1);
        nodes.apply(claim(3, 2));
        CompletableFuture<Void> back = back(3, LONG);
        assertThat(back).isNotDone();
        nodes.apply(new Command.NodeDown(dead, 1));
        nodes.await(back);
        nodes.awaitHeld("subscriber", 2, "w");
    }

    @Test
    void nobodyWaitsWhoHasLeftNoWill() {
        nodes.connect("mortal", 1);
        assertThat(back(1, LONG)).isDone();
    }
}
