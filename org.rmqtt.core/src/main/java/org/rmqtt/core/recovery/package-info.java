/** Attaches a journal to the running broker, and recovers what an earlier process has persisted in it. */
package org.rmqtt.core.recovery;
