package org.rmqtt.runtime.plugin;

import java.util.function.Function;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/** For services that may come and go. */
public final class Services {
    private Services() {}

    /** Uses a service for one call. */
    public static <S, R> R with(BundleContext context, Class<S> type, R absent, Function<S, R> action) {
        ServiceReference<S> reference = context.getServiceReference(type);
        S service = reference == null ? null : context.getService(reference);
        if (service == null) {
            return absent;
        }
        try {
            return action.apply(service);
        } finally {
            context.ungetService(reference);
        }
    }
}
