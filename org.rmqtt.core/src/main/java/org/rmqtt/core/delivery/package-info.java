/** The way of a message from the loop of its publisher to the loops and nodes of its subscribers; delayed messages too. */
package org.rmqtt.core.delivery;
