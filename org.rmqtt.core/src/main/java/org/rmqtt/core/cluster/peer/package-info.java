/** The lanes between the loops of two nodes: frames, acknowledgements, and routing again what a node has not taken. */
package org.rmqtt.core.cluster.peer;
