/** The binding to the journal of this node: group commit for each loop, and payloads that many sessions share. */
package org.rmqtt.core.journal;
