package org.rmqtt.transport.listener;

import java.util.List;
import org.rmqtt.api.connection.ClientCertificate;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;

/**
 * The policies of one listener, which its connections share. Each list has one policy for each part of a certificate that can become
 * the user name, in the order of precedence. Immutable.
 *
 * @param local for {@linkplain ConnectionInfo#isLocal local} connections
 * @param remote for all others
 */
record ConnectionPolicies(List<ConnectionPolicy> local, List<ConnectionPolicy> remote) {
    /** The connection with the policy that applies to it. */
    ConnectionInfo applyTo(ConnectionInfo connection) {
        List<ConnectionPolicy> candidates = connection.isLocal() ? local : remote;
        ClientCertificate certificate = connection.certificate();
        for (ConnectionPolicy policy : candidates) {
            if (certificate != null && policy.access().certificateName().nameIn(certificate) != null) {
                return connection.withPolicy(policy);
            }
        }
        return connection.withPolicy(candidates.getFirst());
    }
}
