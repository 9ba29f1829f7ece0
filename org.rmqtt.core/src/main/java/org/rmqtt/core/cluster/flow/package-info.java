/** Flow control between nodes: loss detection, timeouts that respect progress, and the pacing of bulk transfers. */
package org.rmqtt.core.cluster.flow;
