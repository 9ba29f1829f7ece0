package org.rmqtt.core.broker;

import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** A part of the core that is a plug-in in RMQTT: it is on while its component is enabled, which whoever steers plug-ins sees to. */
public abstract class PartSwitch {
    /** {@code ComponentConstants.DEACTIVATION_REASON_DISABLED}; when the broker stops, clients lose nothing before it. */
    private static final int DISABLED = 1;

    private final Consumer<Boolean> part;

    PartSwitch(Consumer<Boolean> part) {
        this.part = part;
        part.accept(true);
    }

    /** Declarative services find it by its name. */
    protected void deactivate(int reason) {
        if (reason == DISABLED) {
            part.accept(false);
        }
    }

    /** {@code rmqtt-retainer}. */
    @Component(
            name = "org.rmqtt.retainer.available",
            service = {},
            immediate = true)
    public static final class Retaining extends PartSwitch {
        /** Switches it on. */
        @Activate
        public Retaining(@Reference BrokerHolder holder) {
            super(holder.broker().retained()::setAvailable);
        }
    }

    /** {@code rmqtt-shared-subscription}. */
    @Component(
            name = "org.rmqtt.shared.subscription.available",
            service = {},
            immediate = true)
    public static final class Sharing extends PartSwitch {
        /** Switches it on. */
        @Activate
        public Sharing(@Reference BrokerHolder holder) {
            super(holder.broker().limits()::setSharedSubscriptions);
        }
    }

    /** {@code rmqtt-counter}. */
    @Component(
            name = "org.rmqtt.counter.available",
            service = {},
            immediate = true)
    public static final class Counting extends PartSwitch {
        /** Switches it on. */
        @Activate
        public Counting(@Reference BrokerHolder holder) {
            super(holder.broker().shownCounters()::setOn);
        }
    }
}
