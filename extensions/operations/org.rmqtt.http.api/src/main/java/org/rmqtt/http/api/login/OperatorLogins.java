package org.rmqtt.http.api.login;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.rmqtt.api.login.LoginException;
import org.rmqtt.api.login.Logins;
import org.rmqtt.api.login.Operator;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.ApiGate;

/**
 * Offers the API's credentials to other servlets.
 *
 * @param hasJoined whether the node has its cluster's tokens; until then, its configuration may have a replaced one. Must not block
 */
public record OperatorLogins(ApiGate gate, LoginService service, BooleanSupplier hasJoined) implements Logins {
    @Override
    public Optional<Operator> identify(UnaryOperator<String> headers) {
        return (hasJoined.getAsBoolean() ? gate.identify(headers) : service.caller(headers))
                .map(caller -> new Operator(caller.name(), caller.scope().word()));
    }

    @Override
    public Operator verify(String name, String password, String address, UnaryOperator<String> headers)
            throws LoginException {
        try {
            return new Operator(
                    name,
                    service.account(name, password, address, headers).scope().word());
        } catch (ApiException e) {
            throw new LoginException(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void signOut(String address, UnaryOperator<String> headers) {
        service.signOut(address, headers);
    }
}
