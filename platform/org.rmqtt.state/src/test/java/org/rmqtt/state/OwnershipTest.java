package org.rmqtt.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.rmqtt.state.Claimant.Takeover;

/** What a claim does to a session that another identity holds. */
class OwnershipTest {
    private static final long ALICE = 1;
    private static final long BOB = 3;
    private static final StateObserver NOBODY = new StateObserver() {};

    private BrokerState state = new BrokerState(NOBODY, BrokerState.LEVEL);
    private Command.NodeRef node;
    private long index;

    private CommandReply apply(Command command) {
        return state.apply(++index, command);
    }

    private void start(int level) {
        node = ((CommandReply.Up) apply(new Command.NodeUp(1, 1, 1, BrokerState.LEVEL, 0, 100))).node();
        apply(new Command.SetLevel(level));
    }

    private CommandReply claim(long identity, Takeover takeover) {
        return apply(new Command.Claim(
                node,
                "c",
                index,
                false,
                600,
                null,
                10,
                1000 + index,
                List.of(),
                new Claimant(identity, takeover),
                0,
                LastConnect.NONE,
                0));
    }

    private boolean resumes(long identity, Takeover takeover) {
        return ((CommandReply.Claimed) claim(identity, takeover)).sessionPresent();
    }

    private void restart() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (StateImage image = state.capture()) {
            image.writeTo(bytes);
        }
        state = BrokerState.read(new ByteArrayInputStream(bytes.toByteArray()), NOBODY);
    }

    @Test
    void theHolderSurvivesASnapshot() throws IOException {
        start(BrokerState.SHARES_SETTINGS);
        claim(ALICE, Takeover.REFUSE);
        restart();
        assertThat(claim(BOB, Takeover.REFUSE)).isEqualTo(new CommandReply.Refused(CommandReply.Reason.OTHER_IDENTITY));
        assertThat(claim(0, Takeover.REFUSE)).isInstanceOf(CommandReply.Refused.class);
        assertThat(resumes(ALICE, Takeover.REFUSE)).isTrue();
        assertThat(resumes(BOB, Takeover.DISCARD)).isFalse();
    }

    @Test
    void theFormerHolderDoesNotResumeASessionThatWasCreatedAgain() {
        start(BrokerState.SHARES_SETTINGS);
        claim(ALICE, Takeover.INHERIT);
        for (int cleanStarts = 0; cleanStarts < 2; cleanStarts++) {
            apply(new Command.Claim(
                    node,
                    "c",
                    index,
                    true,
                    600,
                    null,
                    10,
                    1000 + index,
                    List.of(),
                    new Claimant(BOB, Takeover.INHERIT),
                    0,
                    LastConnect.NONE,
                    0));
        }
        assertThat(resumes(ALICE, Takeover.INHERIT)).isFalse();
        assertThat(resumes(ALICE, Takeover.INHERIT)).isTrue();
    }

    @Test
    void anAnonymousSessionGoesToTheFirstIdentity() {
        start(BrokerState.SHARES_SETTINGS);
        claim(0, Takeover.REFUSE);
        assertThat(resumes(ALICE, Takeover.REFUSE)).isTrue();
        assertThat(claim(BOB, Takeover.REFUSE)).isInstanceOf(CommandReply.Refused.class);
    }

    @Test
    void level3RecordsNoIdentitySinceOlderReleasesDoNot() {
        start(BrokerState.KEEPS_INBOXES);
        claim(ALICE, Takeover.REFUSE);
        assertThat(resumes(BOB, Takeover.REFUSE)).isTrue();
        assertThat(state.client("c").ownership()).isEqualTo(Ownership.NONE);
    }
}
