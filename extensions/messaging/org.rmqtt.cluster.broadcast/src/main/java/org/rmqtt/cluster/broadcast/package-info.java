/** The plug-in that gives the core a network to nodes with which it shares no log. */
package org.rmqtt.cluster.broadcast;
