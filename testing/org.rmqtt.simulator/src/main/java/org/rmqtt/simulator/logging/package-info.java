/** Sends the log of all simulated nodes to the current run. */
package org.rmqtt.simulator.logging;
