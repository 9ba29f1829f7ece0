/** The retained messages of a node, with the versions by which nodes agree on them. */
package org.rmqtt.core.retain;
