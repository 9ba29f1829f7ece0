/** The session loops, which are Netty event loops; no other package of the core knows Netty. */
package org.rmqtt.core.loop;
