package org.rmqtt.support.jar;

import java.io.IOException;

/** A file is not a usable bundle. The message is for the operator. */
public final class InvalidJarException extends IOException {
    private static final long serialVersionUID = 1L;

    InvalidJarException(String message) {
        super(message);
    }
}
