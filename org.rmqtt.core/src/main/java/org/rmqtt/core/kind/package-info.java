/** What a session is for: a client, a link or a part of the broker. */
package org.rmqtt.core.kind;
