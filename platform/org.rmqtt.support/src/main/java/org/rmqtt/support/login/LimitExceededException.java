package org.rmqtt.support.login;

/** A sign-in was not checked, because its source has failed too often. */
public final class LimitExceededException extends Exception {
    private static final long serialVersionUID = 1L;

    LimitExceededException() {
        super("too many failed sign-ins; try again in a minute");
    }
}
