/** Simulated time, threads and processes. */
package org.rmqtt.simulator.kernel;
