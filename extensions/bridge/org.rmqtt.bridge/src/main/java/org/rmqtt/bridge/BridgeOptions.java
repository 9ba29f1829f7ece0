package org.rmqtt.bridge;

/**
 * How the bridges of a plug-in work, beyond what their settings say.
 *
 * @param marksLoops whether a bridge adds itself to the {@link Trail} of the messages that pass it
 * @param hasDynamicFilters whether the connection selects the messages of both directions, and those of the queue with {@link Site#setFilters}
 * @param synchronizesRetained whether a bridge resolves conflicts between the retained messages of its two-way topics
 * @param downgradesQos whether a bridge falls back to QoS 1 if the server does not seem to support QoS 2
 * @param isDownWhileRejected whether a bridge counts as down while the server accepts none of its messages; otherwise that is a warning
 */
public record BridgeOptions(
        boolean marksLoops,
        boolean hasDynamicFilters,
        boolean synchronizesRetained,
        boolean downgradesQos,
        boolean isDownWhileRejected) {

    /** Those of an ordinary bridge. */
    public static final BridgeOptions DEFAULT = new BridgeOptions(true, false, true, true, true);
}
