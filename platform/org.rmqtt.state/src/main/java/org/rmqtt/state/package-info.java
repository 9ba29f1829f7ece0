/** What all nodes agree on: a deterministic state machine with its commands, replies and images. */
package org.rmqtt.state;
