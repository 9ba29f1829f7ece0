/** What the core needs from its surroundings: time, randomness and executors. */
package org.rmqtt.core.env;
