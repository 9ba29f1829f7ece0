package org.rmqtt.shell;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Converter;
import org.apache.felix.service.command.Descriptor;
import org.apache.felix.service.command.Function;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/** Lets commands of Gogo such as {@code update} take a bundle by its number or its symbolic name. */
@Component(
        service = Converter.class,
        property = {"osgi.command.scope=rmqtt", "osgi.command.function=start"})
public final class BundleNames implements Converter {
    private final BundleContext context;

    /** For the bundles of this framework. */
    @Activate
    public BundleNames(BundleContext context) {
        this.context = context;
    }

    @Override
    public Object convert(Class<?> wanted, Object given) {
        return wanted == Bundle.class ? find(String.valueOf(given)).orElse(null) : null;
    }

    /** Felix's own {@code start} accepts numbers and URLs as strings, so no converter is asked. It returns its errors as text. */
    @Descriptor("start [-t] [-p] BUNDLE...: starts bundles by number, symbolic name or URL")
    public void start(CommandSession session, String[] arguments) throws Exception {
        List<Object> numbered = Arrays.stream(arguments)
                .<Object>map(argument ->
                        find(argument).map(bundle -> "" + bundle.getBundleId()).orElse(argument))
                .toList();
        Object errors = ((Function) session.get("felix:start")).execute(session, numbered);
        if (errors != null && !errors.toString().isBlank()) {
            throw new BundleException(errors.toString().strip());
        }
    }

    private Optional<Bundle> find(String name) {
        return Arrays.stream(context.getBundles())
                .filter(bundle -> name.equals(bundle.getSymbolicName()) || name.equals("" + bundle.getBundleId()))
                .findFirst();
    }

    @Override
    public CharSequence format(Object target, int level, Converter escape) {
        return null;
    }
}
