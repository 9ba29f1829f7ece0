package org.rmqtt.embedded.junit;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.rmqtt.embedded.Rmqtt;

/**
 * Gives a broker to each method that has a parameter {@link Rmqtt}. Each test has its own, which its {@code @BeforeEach} and
 * {@code @AfterEach} get too; one that {@code @BeforeAll} asks for serves the whole class.
 */
public final class RmqttExtension implements ParameterResolver {
    private final Rmqtt.Builder wanted;

    /** JUnit closes the one kind until 5.12, and the other from then on. */
    @SuppressWarnings("deprecation")
    private record Running(Rmqtt broker) implements ExtensionContext.Store.CloseableResource, AutoCloseable {
        @Override
        public void close() {
            broker.close();
        }
    }

    /** For {@code @ExtendWith}: brokers as of {@link Rmqtt#start()}. */
    public RmqttExtension() {
        this(Rmqtt.builder());
    }

    /** For {@code @RegisterExtension}. */
    public RmqttExtension(Rmqtt.Builder wanted) {
        this.wanted = wanted;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Rmqtt.class;
    }

    @Override
    public Rmqtt resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return context.getStore(ExtensionContext.Namespace.create(this))
                .getOrComputeIfAbsent(Running.class, key -> new Running(wanted.start()), Running.class)
                .broker;
    }
}
