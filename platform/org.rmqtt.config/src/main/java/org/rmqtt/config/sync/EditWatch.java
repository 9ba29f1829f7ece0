package org.rmqtt.config.sync;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.rmqtt.support.toml.FileText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells edits from files that somebody is still writing: editors empty a file before they fill it, and what comes over a network
 * grows. Confined to one thread, which looks at the files again and again.
 *
 * <p>An edit counts when two looks find the same. What may be the beginning of more has to stand still for longer: a file that has got
 * shorter at its end only, or whose last line has no end although it had one. A file that has been emptied is none: what it said
 * goes on. So does what {@code rmqtt.toml} said if no key is left in it.
 */
final class EditWatch {
    private static final Logger LOG = LoggerFactory.getLogger(EditWatch.class);

    /** Two seconds, as {@link ConfigSync} looks. */
    static final int LONG_LOOKS = 8;

    private static final Pattern COMMENT = Pattern.compile("#.*");

    private final Path main;
    private Map<Path, FileText> known;
    private Map<Path, FileText> inForce;
    private Map<Path, FileText> changing = Map.of();
    private int looks;

    /**
     * Begins with the files of the start, as they are.
     *
     * @param main {@code rmqtt.toml}, or null
     */
    EditWatch(Path main, Map<Path, FileText> files) {
        this.main = main;
        known = new TreeMap<>(files);
        inForce = new TreeMap<>(files);
    }

    /** Looks at the files, and gives those that are to be read if there is an edit. */
    Optional<Map<Path, FileText>> look(Map<Path, FileText> now) {
        if (now.equals(known)) {
            changing = Map.of();
            return Optional.empty();
        }
        if (!now.equals(changing)) {
            changing = now;
            looks = 0;
            return Optional.empty();
        }
        looks++;
        if (looks < LONG_LOOKS && now.entrySet().stream().anyMatch(file -> mayGrow(file.getKey(), file.getValue()))) {
            return Optional.empty();
        }
        Map<Path, FileText> next = new TreeMap<>(now);
        next.replaceAll((path, text) -> {
            FileText before = inForce.get(path);
            if (before == null || !isEmpty(path, text) || isEmpty(path, before)) {
                return text;
            }
            if (!text.equals(known.get(path))) {
                LOG.warn("Configuration file {} is now empty; its previous settings stay active", path);
            }
            return before;
        });
        known = new TreeMap<>(now);
        boolean edited = !next.equals(inForce);
        inForce = next;
        return edited ? Optional.of(Map.copyOf(next)) : Optional.empty();
    }

    private boolean mayGrow(Path path, FileText now) {
        FileText before = known.get(path);
        if (now.equals(before) || isEmpty(path, now)) {
            return false;
        }
        String text = now.text();
        return before == null
                ? !text.endsWith("\n")
                : before.text().startsWith(text) || before.text().endsWith("\n") && !text.endsWith("\n");
    }

    /** Also one that a crash has left full of zeros. */
    private boolean isEmpty(Path path, FileText file) {
        String text = path.equals(main) ? COMMENT.matcher(file.text()).replaceAll("") : file.text();
        return text.chars().allMatch(c -> c <= ' ');
    }

    /** The files as of the last edit. */
    Map<Path, FileText> inForce() {
        return Map.copyOf(inForce);
    }

    /** The broker itself has changed a file; if it was not as known, the next looks find the rest of the change. */
    void wrote(Path path, FileText before, FileText after) {
        if (before.equals(known.getOrDefault(path, FileText.of("")))) {
            known.put(path, after);
            inForce.put(path, after);
        }
    }
}
