package org.rmqtt.config.key;

import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.MoreKeys;

/** The keys of one PID. */
public final class Section {
    private final String pid;
    private final Map<String, Key> keys = new LinkedHashMap<>();
    private final Map<String, String> aliases = new LinkedHashMap<>();
    private final Map<Pattern, Key> families = new LinkedHashMap<>();

    Section(String pid, Key... keys) {
        this.pid = pid;
        Arrays.stream(keys).forEach(this::add);
    }

    /** The keys that a settings interface declares, as methods and with {@link MoreKeys}. */
    static Section of(String pid, Class<?> settings) {
        Section section = new Section(pid);
        DeclaredKey.of(settings).forEach(key -> section.add(Key.of(key.name(), key.type())));
        MoreKeys more = settings.getAnnotation(MoreKeys.class);
        if (more != null) {
            section.add(more);
        }
        return section;
    }

    private void add(Key key) {
        keys.put(key.name(), key);
    }

    private void add(MoreKeys more) {
        for (MoreKeys.Key key : more.keys()) {
            add(Key.of(key.name(), DeclaredKey.of(key).type()));
        }
        for (MoreKeys.Key family : more.families()) {
            families.put(
                    Pattern.compile(family.name()),
                    Key.of(family.name(), DeclaredKey.of(family).type()));
        }
        for (MoreKeys.NoEffect idle : more.withoutEffect()) {
            for (String name : idle.names()) {
                add(Key.without(name, idle.why()));
            }
            for (String form : idle.families()) {
                withoutFamily(form, idle.why());
            }
        }
        for (MoreKeys.Alias alias : more.aliases()) {
            aliases.put(alias.name(), alias.of());
        }
    }

    /** The same with keys whose names have a form, and which have no effect. */
    Section withoutFamily(String form, String meaning) {
        families.put(Pattern.compile(form), Key.without(form, meaning));
        return this;
    }

    /** The PID, or the factory PID. */
    public String pid() {
        return pid;
    }

    /** The key of a name, or of another name for it; null if there is none. */
    public Key key(String name) {
        Key key = keys.get(aliases.getOrDefault(name, name));
        if (key != null) {
            return key;
        }
        for (Map.Entry<Pattern, Key> family : families.entrySet()) {
            if (family.getKey().matcher(name).matches()) {
                return new Key(name, family.getValue().type(), family.getValue().meaning());
            }
        }
        return null;
    }

    /** All keys that have a name of their own. */
    public Collection<Key> keys() {
        return keys.values();
    }
}
