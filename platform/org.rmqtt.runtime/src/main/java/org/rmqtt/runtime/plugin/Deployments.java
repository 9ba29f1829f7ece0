package org.rmqtt.runtime.plugin;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.rmqtt.api.broker.PluginView;
import org.rmqtt.api.host.Host;

/** What an operator has added to the shipped bundles. Any thread. */
public record Deployments(BundleContext context) {
    /** The launcher installs its bundles by reference. Without the launcher, every bundle counts as shipped. */
    public boolean has(Bundle bundle) {
        return Host.isRmqttd(context)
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

    /** Returns when the start of each deployed bundle has begun. */
    void startAll() {
        ask(UpdateStatus::startDeployed, CompletableFuture.<Void>completedFuture(null))
                .join();
    }

    private <T> T ask(Function<UpdateStatus, T> question, T absent) {
        return Services.with(context, UpdateStatus.class, absent, question);
    }
}
