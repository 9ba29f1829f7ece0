/** The heap budgets of messages and of client state. */
package org.rmqtt.core.limits.memory;
