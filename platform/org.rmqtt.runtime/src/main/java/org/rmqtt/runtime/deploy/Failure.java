package org.rmqtt.runtime.deploy;

/**
 * Why a jar does not work.
 *
 * @param hasRun whether its code has run. Otherwise another attempt is harmless, and may succeed with other bundles
 */
record Failure(String reason, boolean hasRun) {}
