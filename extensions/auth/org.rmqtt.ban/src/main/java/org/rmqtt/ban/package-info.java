/** Keeps clients, users and networks out for a time, on all nodes. */
package org.rmqtt.ban;
