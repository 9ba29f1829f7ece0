package org.rmqtt.shell;

import java.util.Arrays;
import org.apache.felix.service.command.Converter;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/** Lets commands of Gogo such as {@code update} take a bundle by its number or its symbolic name. */
@Component
public final class BundleNames implements Converter {
    private final BundleContext context;

    /** For the bundles of this framework. */
    @Activate
    public BundleNames(BundleContext context) {
        this.context = context;
    }

    @Override
    public Object convert(Class<?> wanted, Object given) {
        if (wanted != Bundle.class) {
            return null;
        }
        String name = String.valueOf(given);
        return Arrays.stream(context.getBundles())
                .filter(bundle -> name.equals(bundle.getSymbolicName()) || name.equals("" + bundle.getBundleId()))
                .findFirst()
                .orElse(null);
    }

    @Override
    public CharSequence format(Object target, int level, Converter escape) {
        return null;
    }
}
