/** How sessions follow their clients from node to node: from their old owner ({@link Handovers}), or from one of their copies ({@link InboxMover}). */
package org.rmqtt.core.cluster.handover;
