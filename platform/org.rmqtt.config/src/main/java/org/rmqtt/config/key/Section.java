package org.rmqtt.config.key;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.MoreKeys;

/**
 * The keys of one PID.
 *
 * @param pid the PID, or the factory PID
 * @param schema the keys that a source can set
 * @param component the same with the {@linkplain Catalog#isDerived derived} keys and all checks
 */
public record Section(String pid, KeySchema schema, KeySchema component) {
    /** The key of a name, or of another name for it; null if there is none. */
    public DeclaredKey key(String name) {
        return schema.key(name);
    }

    /** All keys that have a name of their own. */
    public Collection<DeclaredKey> keys() {
        return schema.keys();
    }

    /** The declaration of a key that is a list of rules. */
    public Optional<MoreKeys.RuleList> ruleList(String name) {
        return schema.ruleLists().stream()
                .filter(list -> list.name().equals(name))
                .findFirst();
    }

    /** The text of a finding, with a suggestion if the key is unknown. */
    public String explain(Finding finding) {
        return finding.kind() == Finding.Kind.UNKNOWN
                ? finding.text() + Nearest.hint(finding.path(), schema.beside(finding.path()))
                : finding.text();
    }

    /** A value as Config Admin takes it, for a plug-in that converts it itself. */
    public static Object plain(Object value) {
        return value instanceof List<?> list
                ? list.stream().map(String::valueOf).toArray(String[]::new)
                : value;
    }

    /**
     * Converts a value that is set at run time to what Config Admin gets.
     *
     * @throws IllegalArgumentException if the key is unknown or the value is invalid; the message names the key and has no secret
     */
    public Object convert(String name, Object value) {
        DeclaredKey key = key(name);
        if (key == null) {
            String text = schema.expandsVariables()
                    ? name + " is not a known key"
                    : "unknown key " + name + " of "
                            + pid.substring("org.".length()).replace('.', '-');
            throw new IllegalArgumentException(text + Nearest.hint(name, schema.beside(name)));
        } else if (!key.acts()) {
            throw new IllegalArgumentException(name + " has no effect: " + key.whyIgnored());
        }
        Optional<MoreKeys.RuleList> list = ruleList(key.name());
        if (list.isPresent()) {
            // rules lose their spacing, as they do on their way through a file
            String[] rules = RuleLists.texts(list.get(), RuleLists.forFile(list.get(), value));
            reject(schema.read(Map.of(key.name(), rules)).findings().stream()
                    .filter(finding -> finding.path().startsWith(key.name() + "."))
                    .filter(finding -> finding.kind() != Finding.Kind.WARNING)
                    .findFirst());
            return rules;
        }
        if (schema.expandsVariables()) {
            reject(schema.check(key.name(), value).filter(finding -> finding.kind() == Finding.Kind.INVALID));
            return plain(value);
        }
        try {
            return key.convert(value);
        } catch (IllegalArgumentException e) {
            String shown = KeyCatalog.isSecret(key.name(), value)
                    ? "..."
                    : KeyCatalog.withoutUrlSecrets(String.valueOf(value));
            throw new IllegalArgumentException(key.name() + " = " + shown + ": " + e.getMessage(), e);
        }
    }

    private static void reject(Optional<Finding> finding) {
        if (finding.isPresent()) {
            throw new IllegalArgumentException(finding.get().text());
        }
    }
}
