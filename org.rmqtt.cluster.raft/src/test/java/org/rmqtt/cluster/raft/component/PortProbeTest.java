package org.rmqtt.cluster.raft.component;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.operation.AlarmSource.Condition;
import org.rmqtt.cluster.raft.component.PortProbe.Port;

class PortProbeTest {
    private final Map<String, IOException> failures = new ConcurrentHashMap<>();
    private final List<Port> ports = new ArrayList<>(List.of(
            new Port(1, "node", "one:5363"),
            new Port(2, "node", "two:5363"),
            new Port(2, "Raft", "two:6003"),
            new Port(3, "node", "three:5363"),
            new Port(3, "Raft", "three:6003")));
    private final PortProbe probe = new PortProbe(1, () -> ports, address -> {
        IOException failure = failures.get(address);
        if (failure != null) {
            throw failure;
        }
    });

    @AfterEach
    void close() {
        probe.close();
    }

    private List<Condition> afterRounds(int rounds) {
        for (int i = 0; i < rounds; i++) {
            probe.runRound();
        }
        return probe.conditions();
    }

    @Test
    void namesThePeerTheAddressAndTheDirectionUntilThePortIsOpen() {
        failures.put("two:6003", new SocketTimeoutException());

        assertThat(afterRounds(PortProbe.ROUNDS))
                .containsExactly(new Condition(
                        "node",
                        "2",
                        "Node 1 cannot connect to node 2 on its Raft port two:6003 (connect timeout). Check that node 2"
                                + " listens there, and that firewalls allow TCP from node 1 to node 2"));
        failures.clear();
        assertThat(afterRounds(1)).isEmpty();
    }

    @Test
    void namesARejectedPortBesideAnOpenOneAndBothPortsIfPacketsAreDropped() {
        failures.put("two:5363", new ConnectException("Connection refused"));
        failures.put("three:5363", new SocketTimeoutException());
        failures.put("three:6003", new SocketTimeoutException());

        assertThat(afterRounds(PortProbe.ROUNDS))
                .map(Condition::text)
                .satisfiesExactly(
                        text -> assertThat(text).contains("node port two:5363 (Connection refused)."),
                        text -> assertThat(text).contains("node port three:5363", "Raft port three:6003"));
        ports.removeIf(port -> port.node() == 3);
        assertThat(afterRounds(1)).map(Condition::subject).containsExactly("2");
    }

    @Test
    void aNodeThatRestartsIsNotReported() {
        failures.put("one:5363", new SocketTimeoutException());
        failures.put("two:5363", new UnknownHostException("two"));
        failures.put("two:6003", new ConnectException("Connection refused"));
        assertThat(afterRounds(2 * PortProbe.ROUNDS)).isEmpty();

        failures.remove("two:5363");
        assertThat(afterRounds(PortProbe.ROUNDS - 1)).isEmpty();
    }
}
