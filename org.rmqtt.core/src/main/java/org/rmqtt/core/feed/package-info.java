/** The feeds and publishers of plug-ins: clients without a socket. */
package org.rmqtt.core.feed;
