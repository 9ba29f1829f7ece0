/** The one budget of the heap from which everything takes that holds messages. */
package org.rmqtt.core.memory;
