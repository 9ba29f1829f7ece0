package org.rmqtt.http.api.http;

/** A request that cannot be served; the message names what is wrong and where. */
public final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;

    public ApiException(int status, String message) {
        super(message);
        this.status = status;
    }

    public static ApiException bad(String message) {
        return new ApiException(400, message);
    }

    public static ApiException missing(String message) {
        return new ApiException(404, message);
    }

    public int status() {
        return status;
    }
}
