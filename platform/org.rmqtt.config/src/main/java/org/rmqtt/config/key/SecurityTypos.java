package org.rmqtt.config.key;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.api.config.KeyCatalog;

/** Finds misspelt names of security plug-ins, of their keys, and of the API's token. Ignoring one would leave the broker open, so it is an error. */
public final class SecurityTypos {
    private static final Pattern PREFIX = Pattern.compile("^rmqtt[-_. ]*", Pattern.CASE_INSENSITIVE);

    private SecurityTypos() {}

    /** The security plug-in that a name is, or may be meant to be. */
    public static Optional<String> plugin(String name) {
        return Stream.concat(DefaultPlugins.SECURITY.stream(), DefaultPlugins.ADMINISTRATION.stream())
                .filter(known -> Nearest.isSlip(bare(name), bare(known), 1))
                .findFirst();
    }

    private static String bare(String name) {
        return PREFIX.matcher(name).replaceFirst("");
    }

    /** The key, or else the table, that an unknown key may be meant to be; empty if ignoring it is safe. */
    public static Optional<String> key(String plugin, String path, Section section) {
        List<String> known = section.keys().stream().map(DeclaredKey::name).toList();
        if (DefaultPlugins.ADMINISTRATION.contains(plugin)) {
            // also below a table header
            return slip(
                    path.substring(path.lastIndexOf('.') + 1),
                    known.stream().filter(KeyCatalog::isSecret).toList());
        }
        if (!DefaultPlugins.SECURITY.contains(plugin)) {
            return Optional.empty();
        }
        List<String> tables = known.stream()
                .map(SecurityTypos::table)
                .filter(table -> !table.equals(table(path)))
                .toList();
        return slip(path, known).or(() -> slip(table(path), tables));
    }

    private static Optional<String> slip(String written, List<String> known) {
        return Nearest.to(written.toLowerCase(Locale.ROOT), known)
                .filter(name -> Nearest.isSlip(written, name, Math.max(1, written.length() / 3)));
    }

    private static String table(String path) {
        return path.split("\\.", 2)[0];
    }
}
