package org.rmqtt.api.login;

/** A sign-in has failed. The message is logged and shown to the unauthenticated user: it names the cause, and contains no secret. */
public final class LoginException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Has no cause, because the messages of libraries may quote credentials. */
    public LoginException(String message) {
        super(message);
    }
}
