package org.rmqtt.api.access;

import java.io.IOException;
import java.util.Map;
import java.util.SortedMap;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The users of this node's password file. An {@link IllegalArgumentException} says why a name or password cannot be.
 * Thread-safe; calls block.
 */
@ProviderType
public interface Users {
    /** The kind of hash that each user has, by name. */
    SortedMap<String, String> all();

    /** What a file has in place of a password. */
    String hash(String password);

    /** Adds a user, or gives it another {@linkplain #hash hash}. */
    void put(String name, String hash) throws IOException;

    /** The same for several users, in one write if possible. */
    default void putAll(Map<String, String> hashes) throws IOException {
        for (Map.Entry<String, String> user : hashes.entrySet()) {
            put(user.getKey(), user.getValue());
        }
    }

    /** Removes a user; whether there was one. */
    boolean remove(String name) throws IOException;
}
