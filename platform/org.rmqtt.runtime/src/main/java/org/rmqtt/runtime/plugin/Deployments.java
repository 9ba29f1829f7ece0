package org.rmqtt.runtime.plugin;

import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.rmqtt.api.broker.PluginView;

/** What an operator has added to the shipped bundles. Any thread. */
public record Deployments(BundleContext context) {
    /** The launcher installs its bundles by reference. Without the launcher, every bundle counts as shipped. */
    public boolean has(Bundle bundle) {
        return context.getProperty("rmqtt.bundles.dir") != null
                && bundle.getBundleId() != Constants.SYSTEM_BUNDLE_ID
                && bundle.getSymbolicName() != null
                && !bundle.getLocation().startsWith("reference:");
    }

    /** The bundles that are not shipped. */
    public List<Bundle> bundles() {
        return Arrays.stream(context.getBundles()).filter(this::has).toList();
    }

    /** The jars that were rejected or rolled back, by file name. */
    List<PluginView> ignoredJars() {
        return ask(UpdateStatus::rejections, List.of());
    }

    boolean isUpdating() {
        return ask(UpdateStatus::isBusy, false);
    }

    private <T> T ask(Function<UpdateStatus, T> question, T absent) {
        ServiceReference<UpdateStatus> reference = context.getServiceReference(UpdateStatus.class);
        UpdateStatus status = reference == null ? null : context.getService(reference);
        if (status == null) {
            return absent;
        }
        try {
            return question.apply(status);
        } finally {
            context.ungetService(reference);
        }
    }
}
