/** Real brokers, and the simulated disks, network, command log and clients around them. */
package org.rmqtt.simulator.world;
