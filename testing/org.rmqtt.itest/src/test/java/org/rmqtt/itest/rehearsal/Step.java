package org.rmqtt.itest.rehearsal;

import java.util.List;
import java.util.function.Predicate;

/**
 * One thing that an operator does.
 *
 * @param weight how often it occurs in each shuffled deck of steps; 0 if it runs only on request
 * @param disconnects whether it may close the connections of clients
 */
record Step(String name, int weight, Predicate<Deployment> appliesTo, boolean disconnects, Action action) {
    /** The first step of a run that starts on the previous release. */
    static final String UPGRADE = "upgrade";

    /** Returns to the previous release, so only an upgrade may follow. */
    static final String DOWNGRADE = "downgrade";

    static final List<Step> ALL = List.of(
            new Step("set-by-file", 1, any -> true, true, SettingSteps::byFile),
            new Step("set-by-api", 4, any -> true, false, SettingSteps::byApi),
            new Step("set-by-shell", 3, Deployment::isCluster, false, SettingSteps::byShell),
            new Step("set-by-console", 4, any -> true, false, SettingSteps::byConsole),
            new Step("set-by-api-then-file", 1, any -> true, true, SettingSteps::byApiThenFile),
            new Step("roll-back", 3, Deployment::isCluster, false, SettingSteps::rollBack),
            new Step("sighup", 4, any -> true, false, SettingSteps::reload),
            new Step("toggle-user", 5, any -> true, false, SettingSteps::toggleUser),
            new Step("generate-secrets", 2, any -> true, false, SettingSteps::generateSecrets),
            new Step("sign-in", 1, any -> true, true, LoginStep::run),
            new Step("revoke-without-quorum", 1, Deployment::isCluster, true, RevocationStep::run),
            new Step("toggle-plugin", 3, any -> true, false, SettingSteps::togglePlugin),
            new Step("toggle-bridge", 4, any -> true, false, SettingSteps::toggleBridge),
            new Step("browse", 0, any -> true, false, DashboardSteps::browse),
            new Step("delete-bridge", 2, any -> true, false, DashboardSteps::deleteBridge),
            new Step("edit-listener", 2, any -> true, false, DashboardSteps::editListener),
            new Step("set-listener-default", 1, any -> true, true, SettingSteps::setListenerDefault),
            new Step("init", 1, any -> true, false, SettingSteps::init),
            new Step("retry-dead-letters", 1, any -> true, true, DeadLetterStep::run),
            new Step("link-site", 1, any -> true, true, SiteLinkStep::run),
            new Step("replace-consumer", 2, any -> true, true, QueueSteps::replaceConsumer),
            new Step("reconfigure-queue", 3, any -> true, false, QueueSteps::reconfigure),
            new Step("restart-queue-plugin", 2, any -> true, true, QueueSteps::restartPlugin),
            new Step("update-queue-plugin", 2, any -> true, true, QueueSteps::updatePlugin),
            new Step("retry-queue-dead-letters", 1, any -> true, true, QueueSteps::retryDeadLetters),
            new Step("queue-outage", 1, any -> true, false, QueueSteps::outage),
            new Step("greedy-clients", 2, any -> true, false, GreedyStep::run),
            new Step("faulty-plugin", 1, any -> true, false, FaultyPluginStep::run),
            new Step("rotate-certificate", 2, any -> true, false, SettingSteps::rotateCertificate),
            new Step("revoke-device", 1, any -> true, false, CertificateStep::run),
            new Step("restart-bundle", 4, any -> true, false, PluginSteps::restartBundle),
            new Step("update-bundle", 5, any -> true, false, PluginSteps::updateBundle),
            new Step("bad-update", 2, any -> true, false, BadUpdateStep::run),
            new Step("update-storage", 2, any -> true, false, StorageSteps::update),
            new Step("unload-storage", 1, any -> true, true, StorageSteps::unloadAndLoad),
            new Step("update-topic-tree", 2, any -> true, false, PluginSteps::updateTopicTree),
            new Step("restart-cluster-bundle", 4, Deployment::isCluster, false, PluginSteps::restartClusterBundle),
            new Step("update-cluster-bundle", 3, Deployment::isCluster, false, PluginSteps::updateClusterBundle),
            new Step("unload-cluster", 2, Deployment::isContainer, true, PluginSteps::unloadCluster),
            new Step("reconfigure-follower", 5, Deployment::isCluster, false, PluginSteps::reconfigureFollower),
            new Step("reconfigure-leader", 5, Deployment::isCluster, false, PluginSteps::reconfigureLeader),
            new Step("reconfigure-all", 3, Deployment::isCluster, false, PluginSteps::reconfigureAll),
            new Step("rotate-secret", 1, Deployment::isCluster, true, PluginSteps::rotateSecret),
            new Step("restart-node", 3, any -> true, true, NodeSteps::restartOne),
            new Step("restart-all", 1, Deployment::isCluster, true, NodeSteps::restartAll),
            new Step("damage-raft-log", 1, Deployment::isCluster, true, RaftDamageStep::run),
            new Step("replace-disk", 1, Deployment::isCluster, true, NodeSteps::replaceDisk),
            new Step("grow-and-shrink", 1, Deployment::isCluster, true, NodeSteps::growAndShrink),
            new Step("grow-from-one", 0, each -> !each.isCluster(), true, GrowthStep::run),
            new Step("move-backlog", 1, Deployment::isCluster, false, BacklogStep::run),
            new Step("narrow-link", 1, Deployment::isCluster, false, NarrowLinkStep::run),
            new Step("full-node", 1, any -> true, true, FullNodeStep::run),
            new Step("restore", 1, any -> true, true, NodeSteps::restore),
            new Step("fill-sessions", 1, any -> true, true, stage -> FillSteps.run(stage, new Fill.Sessions(0))),
            new Step(
                    "fill-subscriptions", 1, any -> true, true, stage -> FillSteps.run(stage, new Fill.Sessions(1000))),
            new Step("fill-wills", 1, any -> true, true, stage -> FillSteps.run(stage, new Fill.Wills())),
            new Step("fill-retained", 1, any -> true, true, stage -> FillSteps.run(stage, new Fill.Retained())),
            new Step("fill-delayed", 1, any -> true, true, stage -> FillSteps.run(stage, new Fill.Delayed())),
            new Step("fill-queued", 1, any -> true, true, stage -> FillSteps.run(stage, new Fill.Queued())),
            new Step("grow-to-six", 0, Deployment::isCluster, false, ZoneSteps::growToSix),
            new Step("spread-over-zones", 1, Deployment::isCluster, false, ZoneSteps::spread),
            new Step("lose-zone", 1, Deployment::isCluster, true, ZoneSteps::loseZone),
            new Step("finalize", 1, any -> true, false, ReleaseSteps::finalizeUpdate),
            new Step(DOWNGRADE, 0, any -> true, true, ReleaseSteps::downgrade),
            new Step(UPGRADE, 0, any -> true, true, ReleaseSteps::upgrade));

    interface Action {
        void run(Stage stage) throws Exception;
    }

    /** Whether it fills the heap, which it does only with {@code --full}. */
    boolean fills() {
        return name.startsWith("fill-");
    }

    static Step named(String name) {
        return ALL.stream()
                .filter(step -> step.name.equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown step " + name + "; the steps are " + ALL));
    }

    @Override
    public String toString() {
        return name;
    }
}
