/** The durable content of a session: its records, their commit, and the duplicate filter. A single node is an inbox with one replica. */
package org.rmqtt.core.inbox;
