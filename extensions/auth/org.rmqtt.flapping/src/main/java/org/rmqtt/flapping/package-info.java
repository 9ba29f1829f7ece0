/** Bans client ids, users and addresses that connect too often. */
package org.rmqtt.flapping;
