package org.rmqtt.api.overload;

import java.util.List;

/**
 * The client that causes some work.
 *
 * @param address a value that identifies its host
 * @param user its user name, or an empty string
 * @param clientId its client id
 */
public record ClientSource(Object address, String user, String clientId) {
    List<Object> path() {
        return List.of(address, user, clientId);
    }

    List<Object> userPath() {
        return List.of(address, user);
    }
}
