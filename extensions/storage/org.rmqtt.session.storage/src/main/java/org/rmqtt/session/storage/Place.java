package org.rmqtt.session.storage;

import java.nio.file.Path;

/**
 * Where sessions are kept.
 *
 * @param folder the folder, or null for nowhere in the file system
 * @param key the key that says so, for messages
 * @param isRedis whether another plug-in keeps them, in Redis
 */
record Place(Path folder, String key, boolean isRedis) {
    /**
     * What the settings say.
     *
     * @param node the number of the node, for <code>{node}</code> in a path
     * @param data the data folder
     */
    static Place of(StorageConfig config, String node, Path data) {
        return switch (config.storage_type()) {
            case "disk", "sled" -> {
                boolean isSled = config.storage_disk_path().isBlank();
                String path = isSled ? config.storage_sled_path() : config.storage_disk_path();
                String folder = path.isBlank() ? "sessions" : path.strip().replace("{node}", node);
                yield new Place(
                        data.resolve(folder),
                        isSled && !path.isBlank() ? "storage.sled.path" : "storage.disk.path",
                        false);
            }
            case "redis", "redis-cluster" -> new Place(null, "storage.type", true);
            default -> new Place(null, "storage.type", false);
        };
    }
}
