package org.rmqtt.embedded.plugins;

import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.function.Function;

/** Implements some methods of a large interface, by name. The others throw {@link UnsupportedOperationException}. */
final class Partial {
    private Partial() {}

    static <T> T of(Class<T> type, Map<String, Function<Object[], Object>> methods) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> switch (method.getName()) {
                    case "equals" -> proxy == arguments[0];
                    case "hashCode" -> System.identityHashCode(proxy);
                    case "toString" -> type.getSimpleName();
                    default -> {
                        if (!methods.containsKey(method.getName())) {
                            throw new UnsupportedOperationException("the embedded broker does not implement "
                                    + type.getSimpleName() + "." + method.getName());
                        }
                        yield methods.get(method.getName()).apply(arguments);
                    }
                }));
    }
}
