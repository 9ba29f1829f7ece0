/** The adapter to the real machine: event loops, clocks, threads and randomness. No other package of the core uses these directly. */
package org.rmqtt.core.loop;
