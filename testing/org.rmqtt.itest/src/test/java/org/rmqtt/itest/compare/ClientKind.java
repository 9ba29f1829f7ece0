package org.rmqtt.itest.compare;

/**
 * How the clients of a workload behave. With a correct broker, each script must have a flawless {@link Outcome} on a busy machine too: it
 * may take time to do its work, but it waits only for conditions.
 */
enum ClientKind {
    SEND_AND_CLOSE(0, 4),
    PIPELINED(0, Integer.MAX_VALUE),
    REPUBLISHING(0, Integer.MAX_VALUE),
    BATCHING(1, Integer.MAX_VALUE),
    PARALLEL(1, 200),
    SLOW(0, Integer.MAX_VALUE),
    RESTARTED(1, 5000),
    REQUEST_RESPONSE(0, 5000),
    RETAINED_SNAPSHOT(0, 4);

    final int minQos;
    final int maxPayloadBytes;

    ClientKind(int minQos, int maxPayloadBytes) {
        this.minQos = minQos;
        this.maxPayloadBytes = maxPayloadBytes;
    }

    boolean resumesSession() {
        return this == PARALLEL || this == RESTARTED;
    }

    Trial.Script script() {
        return switch (this) {
            case SEND_AND_CLOSE -> Publishers::sendAndClose;
            case PIPELINED -> Publishers::pipelined;
            case REPUBLISHING -> Publishers::republishing;
            case REQUEST_RESPONSE -> Publishers::requestResponse;
            case BATCHING -> Consumers::batching;
            case PARALLEL -> Consumers::parallel;
            case SLOW -> Consumers::slow;
            case RESTARTED -> Consumers::restarted;
            case RETAINED_SNAPSHOT -> RetainedSnapshot::read;
        };
    }
}
