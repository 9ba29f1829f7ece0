package org.rmqtt.topic.tree;

import java.util.Collections;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.rmqtt.api.topic.FilterIndex;
import org.rmqtt.api.topic.TopicIndex;
import org.rmqtt.api.topic.TopicIndexes;

/** Creates the trees of this bundle. A program without the framework instantiates it directly. */
@Component(name = "org.rmqtt.topic.tree", immediate = true)
public final class TopicTrees implements TopicIndexes {
    /** Needs no configuration. */
    public TopicTrees() {}

    /** Indexes stay in use during an update of this bundle, when its class loader can no longer load a class. */
    @Activate
    void loadAllClasses(BundleContext context) throws ClassNotFoundException {
        Bundle bundle = context.getBundle();
        String directory = getClass().getPackageName().replace('.', '/');
        for (String path : Collections.list(bundle.getEntryPaths(directory))) {
            if (path.endsWith(".class")) {
                String name = path.substring(0, path.lastIndexOf('.')).replace('/', '.');
                Class.forName(name, true, getClass().getClassLoader());
            }
        }
    }

    @Override
    public <V> FilterIndex<V> newFilterIndex() {
        return new FilterTree<>();
    }

    @Override
    public <V> TopicIndex<V> newTopicIndex() {
        return new TopicTrie<>();
    }
}
