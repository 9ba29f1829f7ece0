package org.rmqtt.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.env.SeededEnvironment;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.log.LogSwitch;
import org.rmqtt.core.log.ObligationRunner;
import org.rmqtt.core.log.OpenWills;
import org.rmqtt.core.loop.ManualLoop;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.plugin.Events;
import org.rmqtt.core.plugin.Hooks;
import org.rmqtt.core.routing.Routing;
import org.rmqtt.core.routing.RoutingTable;
import org.rmqtt.core.session.Presence;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply;
import org.rmqtt.topic.tree.TopicTrees;

/** The standalone log without a cluster. Its clients have no session objects. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StandaloneLogTest {
    private static final long NODE = 1;

    private final Environment env = new SeededEnvironment(1);
    private final Counters counters = new Counters(env, 1);
    private final LogSwitch gate = new LogSwitch(env, (clientId, epoch) -> epoch, () -> {}, counters.commitLatency());
    private final Routing routing = new Routing(new RoutingTable(NODE, 1, clientId -> null, new TopicTrees()));
    private final LocalNode node = new LocalNode(new NodeParts(
            env,
            NODE,
            List.of(new ManualLoop()),
            gate,
            routing,
            new SessionRegistry(),
            clientId -> {
                throw new AssertionError("the mover has claimed the session " + clientId);
            },
            new ObligationRunner(env, NODE, new OpenWills(new MemoryBudget(env, 1 << 20))),
            counters,
            new Presence(
                    env,
                    NODE,
                    new Events(env, counters, new Hooks(env, counters), new MemoryBudget(env, 1 << 20)),
                    new SessionRegistry())));
    private final StandaloneLog log = node.standalone();
    private final TestHost host = new TestHost();

    private final class TestHost implements StandaloneLog.Host, SessionMover {
        private volatile boolean isMember;

        @Override
        public boolean isMember() {
            return isMember;
        }

        @Override
        public void openGate() {
            log.open();
        }

        @Override
        public Command.NodeUp nodeUp(long instance, long store) {
            return new Command.NodeUp(NODE, instance, BrokerState.FIRST_LEVEL, BrokerState.LEVEL, 0, store, "");
        }

        @Override
        public boolean install(ClientRecord client, Session session) {
            return true;
        }

        @Override
        public void takeOver(Session session) {
            throw new AssertionError("no session exists");
        }
    }

    @BeforeEach
    void start() {
        log.start(host, host);
        assertThat(connect("connected").join()).isInstanceOf(CommandReply.Claimed.class);
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void aSealedLogHoldsCommandsUntilItIsReopened() {
        node.operations().submit(log::seal).join();
        CompletableFuture<CommandReply> held = connect("late");

        assertThat(held).isNotDone();
        assertThat(log.sessions()).extracting(each -> each.client().clientId()).containsExactly("connected");

        node.operations().run(log::open).join();

        assertThat(held.join()).isInstanceOf(CommandReply.Claimed.class);
        assertThat(clients()).containsExactlyInAnyOrder("connected", "late");
    }

    @Test
    void aRefillAddsRecoveredClientsToTheCurrentOnesAndReopensTheLog() {
        List<CompletableFuture<CommandReply>> held = new ArrayList<>();

        log.refill((state, self, isHere) -> {
            held.add(connect("late"));
            Stream.of("connected", "recovered")
                    .filter(isHere.negate())
                    .forEach(clientId -> state.apply(state.appliedIndex() + 1, claim(self, clientId)));
        });
        log.settle();

        assertThat(held.get(0).join()).isInstanceOf(CommandReply.Claimed.class);
        assertThat(clients()).containsExactlyInAnyOrder("connected", "recovered", "late");
        assertThat(routing.current().hasClient("recovered")).isTrue();
        node.operations().submit(log::seal).join();
        assertThat(log.sessions())
                .filteredOn(log::isUnclaimed)
                .extracting(each -> each.client().clientId())
                .containsExactly("recovered");
    }

    @Test
    void theLogOfAMemberIsNotRefilled() {
        host.isMember = true;

        log.refill((state, self, isHere) -> state.apply(state.appliedIndex() + 1, claim(self, "recovered")));

        assertThat(clients()).containsExactly("connected");
    }

    private CompletableFuture<CommandReply> connect(String clientId) {
        CompletableFuture<CommandReply> reply = new CompletableFuture<>();
        gate.submit(claim(gate.node(), clientId), reply::complete);
        return reply;
    }

    private Command claim(NodeRef origin, String clientId) {
        return new Command.Claim(origin, clientId, 1, false, 100, null, 10, env.currentTimeMillis());
    }

    private List<String> clients() {
        CompletableFuture<List<String>> ids = new CompletableFuture<>();
        log.read(state -> ids.complete(
                state.clients().stream().map(ClientRecord::clientId).toList()));
        return ids.join();
    }
}
