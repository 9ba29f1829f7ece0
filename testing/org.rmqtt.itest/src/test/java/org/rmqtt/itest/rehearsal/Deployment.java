package org.rmqtt.itest.rehearsal;

/** The ways in which the broker is shipped. */
enum Deployment {
    /** One node, as the Debian package lays it out. */
    DEB,
    /** Three such nodes with address lists. */
    LISTS,
    /** {@code compose.yaml} with HAProxy, generated node ids and a read-only configuration directory. */
    COMPOSE,
    /** The pods of the Helm chart, which get another address at each start. */
    HELM;

    boolean isCluster() {
        return this != DEB;
    }

    /** Whether it has discovery, and its secret in the environment. */
    boolean isContainer() {
        return this == COMPOSE || this == HELM;
    }
}
