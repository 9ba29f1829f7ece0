package org.rmqtt.runtime.deploy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.rmqtt.api.broker.PluginView;
import org.rmqtt.runtime.deploy.Update.Origin;
import org.rmqtt.runtime.deploy.Updater.Change;
import org.rmqtt.support.jar.BundleFile;

/** The updates from the shell and the web console, which a restart undoes. Confined to the deployer's thread, except {@link #views}. */
final class ManualUpdates {
    private final Updater updater;

    /** Each lasts while the restored revision is installed. */
    private final Map<ManagedBundle, RolledBack> rolledBack = new ConcurrentHashMap<>();

    private record RolledBack(Bundle bundle, long modified, PluginView view) {
        boolean isCurrent() {
            return bundle.getState() != Bundle.UNINSTALLED && bundle.getLastModified() == modified;
        }
    }

    ManualUpdates(Updater updater) {
        this.updater = updater;
    }

    /** The updates that were rolled back. Any thread. */
    List<PluginView> views() {
        rolledBack.values().removeIf(each -> !each.isCurrent());
        return rolledBack.values().stream().map(RolledBack::view).toList();
    }

    void update(Bundle bundle, BundleFile jar, CompletableFuture<Optional<String>> result) throws InterruptedException {
        if (!jar.symbolicName().equals(bundle.getSymbolicName())) {
            result.complete(Optional.of("the jar is of bundle " + jar.symbolicName()));
            return;
        }
        Change change = new Change(updater.manage(bundle), jar, true, listener(bundle, jar.version(), result));
        updater.apply(List.of(change), List.of(), Origin.OPERATOR);
    }

    /** Someone has installed or updated a bundle directly. */
    void adopt(Bundle bundle, boolean isNew) {
        if (!updater.knowsRevision(bundle)) {
            updater.adoptRevision(
                    bundle, isNew, listener(bundle, bundle.getVersion().toString(), new CompletableFuture<>()));
        }
    }

    private Update.Listener listener(Bundle bundle, String version, CompletableFuture<Optional<String>> result) {
        ManagedBundle managed = updater.manage(bundle);
        return new Update.Listener() {
            @Override
            public void succeeded(BundleFile jar) {
                result.complete(Optional.empty());
            }

            @Override
            public void rejected(Failure failure) {
                Bundle restored = managed.installed();
                String detail = failure.reason();
                if (restored != null) {
                    detail += "; version " + restored.getVersion() + " stays in use";
                    PluginView view = new PluginView(
                            restored.getSymbolicName() + "-update", version, PluginView.State.FAILED, detail);
                    rolledBack.put(managed, new RolledBack(restored, restored.getLastModified(), view));
                }
                result.complete(Optional.of(detail));
            }

            @Override
            public void undecided(@Nullable Failure failure) {
                result.complete(Optional.ofNullable(failure).map(Failure::reason));
            }
        };
    }
}
