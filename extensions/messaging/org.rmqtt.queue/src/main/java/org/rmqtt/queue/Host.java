package org.rmqtt.queue;

import java.util.function.LongSupplier;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.lease.Mailbox;

/**
 * What all queues of the plug-in share.
 *
 * @param clock the time in milliseconds, for dead letters and expiry
 * @param linkIds numbers that no earlier run of the plug-in has used
 */
record Host(BrokerRuntime runtime, Mailbox mailbox, LongSupplier clock, LongSupplier linkIds) {}
