package org.rmqtt.test.support.format;

import java.lang.reflect.Array;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Map;

/** Implements an interface that a writer needs, but that does not affect the format. */
public final class Stub {
    /** Computes the result of a method from its arguments. */
    public interface Answer {
        Object to(Object[] arguments) throws Exception;
    }

    private Stub() {}

    /** Maps method names to a result or an {@link Answer}. Other methods run their default body, or return null, 0 or false. */
    public static <T> T of(Class<T> type, Map<String, ?> results) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    Object result = results.get(method.getName());
                    if (result != null) {
                        return result instanceof Answer answer ? answer.to(arguments) : result;
                    } else if (method.isDefault()) {
                        return InvocationHandler.invokeDefault(proxy, method, arguments);
                    }
                    Class<?> returned = method.getReturnType();
                    return returned == void.class ? null : Array.get(Array.newInstance(returned, 1), 0);
                }));
    }

    public static <T> T of(Class<T> type) {
        return of(type, Map.of());
    }
}
