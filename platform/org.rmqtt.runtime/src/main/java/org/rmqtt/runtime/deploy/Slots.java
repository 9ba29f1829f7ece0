package org.rmqtt.runtime.deploy;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jetbrains.annotations.Nullable;

/** Decides which files of the plug-in directory are versions of the same bundle. Confined to the deployer's thread. */
final class Slots {
    final List<Slot> all = new ArrayList<>();

    /**
     * Assigns a new or changed file to its bundle. A valid jar that matches none gets a new slot.
     *
     * @param previous the slot of the file that it has overwritten
     * @param present the names of all files in the directory
     */
    void assign(DeployedFile file, @Nullable Slot previous, Set<String> present) {
        Predicate<Slot> sameFile = slot -> slot.equals(previous) || slot.fileName.equals(file.name());
        Predicate<Slot> sameBundle = slot -> slot.symbolicName.equals(file.symbolicName);
        Predicate<Slot> orphaned = slot -> slot.files.isEmpty() && !present.contains(slot.fileName);
        Predicate<Slot> sameStem = slot -> stem(slot.fileName).equals(stem(file.name()));
        List<Predicate<Slot>> rules = file.jar == null
                ? List.of(sameFile, sameBundle.and(orphaned), sameBundle, sameStem.and(orphaned), sameStem)
                : List.of(
                        sameBundle.and(sameFile),
                        sameBundle.and(
                                slot -> DeployedFile.isExclusive(file.jar) || slot.version.equals(file.jar.version())),
                        sameBundle.and(orphaned),
                        sameFile.and(slot -> slot.files.isEmpty()));
        Slot slot = rules.stream()
                .flatMap(rule -> all.stream().filter(rule))
                .findFirst()
                .orElse(null);
        if (slot == null && file.jar != null) {
            slot = new Slot(file.jar);
            all.add(slot);
        }
        if (slot != null) {
            slot.files.add(file);
            file.slot = slot;
        }
    }

    /** A file name without its version, as Maven appends it. */
    private static String stem(String name) {
        return name.replaceFirst("([-_]\\d.*)?\\.jar$", "");
    }
}
