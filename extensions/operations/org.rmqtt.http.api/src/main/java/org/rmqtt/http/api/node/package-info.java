/** How nodes are asked for something, this one and others, and what a node does then. */
package org.rmqtt.http.api.node;
