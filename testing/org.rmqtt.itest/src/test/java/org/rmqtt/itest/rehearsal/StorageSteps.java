package org.rmqtt.itest.rehearsal;

/** The lifecycle of the session storage. */
final class StorageSteps {
    private StorageSteps() {}

    static void update(Stage stage) throws Exception {
        PluginSteps.update(stage, stage.anyNode(), "org.rmqtt.session.storage");
    }

    /** The node runs in memory only for a while. The restart shows that the journal has caught up. */
    static void unloadAndLoad(Stage stage) throws Exception {
        Node node = stage.anyNode();
        String plugin = "/plugins/" + node.id() + "/rmqtt-session-storage";
        stage.bystander().during(node, () -> {
            node.call("PUT", plugin + "/unload", null);
            node.call("PUT", plugin + "/load", null);
            Site.awaitReplicated(node);
        });
        NodeSteps.restart(stage, node);
    }
}
