package org.rmqtt.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.metrics.Histogram;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.CommandReply.Reason;

class LogSwitchTest {
    private final List<Command> submitted = new ArrayList<>();
    private final List<CommandReply> replies = new ArrayList<>();
    private final LogSwitch log = new LogSwitch(
            SystemEnvironment.INSTANCE, (clientId, before) -> before + 100, () -> {}, Histogram.ofTimes());
    private final StateLog behind = (command, reply) -> submitted.add(command);

    @Test
    void aCommandOfALifeThatHasTheSameNumberByChanceIsSaidAnew() {
        log.open(behind, new NodeRef(1, 1));
        NodeRef before = log.node();
        log.close();
        log.submit(new Command.Terminated(before, "c", 7, 0), replies::add);
        log.open(behind, new NodeRef(1, 1));
        log.submit(new Command.Terminated(log.node(), "c", 8, 0), replies::add);
        assertThat(submitted)
                .extracting(command -> ((Command.Terminated) command).epoch())
                .containsExactly(107L, 8L);
    }

    @Test
    void whatWasSaidOfANodeStaysInItsLog() {
        log.open(behind, new NodeRef(1, 1));
        log.submit(new Command.NodeLeft(new NodeRef(1, 1), true, 0), replies::add);
        assertThat(submitted).isEmpty();
        assertThat(replies).containsExactly(new CommandReply.Refused(Reason.NOT_APPLICABLE));
    }
}
