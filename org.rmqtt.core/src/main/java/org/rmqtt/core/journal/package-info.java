/** The messages of sessions in the journal of a node: when they are written, who waits for that, and how they are read back. */
package org.rmqtt.core.journal;
