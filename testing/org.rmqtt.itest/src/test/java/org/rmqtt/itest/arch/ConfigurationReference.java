package org.rmqtt.itest.arch;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;
import org.rmqtt.config.check.ReferenceTable;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.Section;

/**
 * Renders docs/reference/configuration-reference.md from the declared keys and a template.
 *
 * <p>Lines of the template are copied, except two kinds. {@code @keys NAME} becomes the tables of a section of rmqtt.toml or of a
 * plug-in. The lines {@code @ KEY | COLUMN | TEXT} below it fill cells that the code does not declare. A key that is declared by a
 * pattern gets a row by being named there, with {@code <n>}, {@code <event>}, {@code <name>} or {@code *} for its variable parts.
 */
final class ConfigurationReference {
    private static final String ATTRIBUTE = "org.osgi.service.metatype.annotations.AttributeDefinition";
    private static final String KEYS = "@keys ";
    private static final String NOTE = "@ ";

    private final Map<String, Class<?>> interfaces;
    private final PluginCatalog plugins;
    private final Set<String> unlisted;
    private final List<String> problems = new ArrayList<>();
    private final StringBuilder page = new StringBuilder();

    /** Takes the settings interfaces by PID. */
    ConfigurationReference(List<String> template, Map<String, Class<?>> interfaces, PluginCatalog plugins) {
        this.interfaces = interfaces;
        this.plugins = plugins;
        unlisted = new TreeSet<>(interfaces.keySet());
        unlisted.addAll(plugins.main().keySet());
        for (int i = 0; i < template.size(); i++) {
            String line = template.get(i);
            if (line.startsWith(KEYS)) {
                List<String> notes = template.stream()
                        .skip(i + 1L)
                        .takeWhile(next -> next.startsWith(NOTE))
                        .toList();
                section(line.substring(KEYS.length()), notes);
                i += notes.size();
            } else {
                page.append(line).append('\n');
            }
        }
        unlisted.forEach(name -> problems.add(name + ": the template has no @keys line for it"));
    }

    String page() {
        return page.toString();
    }

    /** What is missing from the page, or is in the template and not in the code. */
    List<String> problems() {
        return problems;
    }

    private void section(String name, List<String> notes) {
        boolean isMain = plugins.main().containsKey(name);
        Section section =
                isMain ? plugins.main().get(name) : name.equals("listener") ? plugins.listener() : plugins.of(name);
        String pid = section == null ? KeyCatalog.pid(name) : section.pid();
        unlisted.removeAll(List.of(name, pid));
        ReferenceTable table = new ReferenceTable();
        if (section != null) {
            section.keys().forEach(key -> table.add(key.name(), key));
            section.schema().aliases().forEach(table::alias);
        }
        if (interfaces.containsKey(pid)) {
            declare(section, interfaces.get(pid), table);
        }
        notes.forEach(note -> note(name, note, section, table));
        if (section != null && interfaces.containsKey(pid)) {
            requireRows(name, section, interfaces.get(pid), table);
        }
        if (table.names().isEmpty()) {
            problems.add(name + ": no keys are declared");
        }
        table.names().stream()
                .filter(table::lacksDescription)
                .forEach(key -> problems.add(name + ": " + key + " has no description"));
        page.append(table.render(isMain ? name + "." : ""));
    }

    /** Metatype annotations are not retained at run time, so they are read from the class file. */
    private static void declare(Section section, Class<?> settings, ReferenceTable table) {
        JavaClass compiled = new ClassFileImporter()
                .importUrl(settings.getResource("/" + settings.getName().replace('.', '/') + ".class"))
                .get(settings);
        for (DeclaredKey key : DeclaredKey.of(settings)) {
            if (section == null) {
                table.add(key.name(), key);
            }
            table.declare(key.name(), key);
            JavaMethod method = compiled.getMethod(
                    key.name().replace("_", "__").replace('.', '_').replace("-", "$_$"));
            method.tryGetAnnotationOfType(ATTRIBUTE)
                    .flatMap(attribute -> attribute.get("description"))
                    .ifPresent(text -> table.set(key.name(), "description", text.toString()));
            if (method.isAnnotatedWith(Takes.class) && key.change().isEmpty()) {
                table.set(key.name(), "change", "no effect");
            }
        }
    }

    private void note(String name, String line, Section section, ReferenceTable table) {
        String[] parts = line.substring(NOTE.length()).split(" \\| ", 3);
        DeclaredKey member = section == null ? null : section.key(example(parts[0]));
        if (member != null) {
            table.add(parts[0], member);
        }
        if (parts.length == 1
                ? !table.names().contains(parts[0])
                : parts.length < 3 || !table.set(parts[0], parts[1], parts[2])) {
            problems.add(name + ": unknown key or column in the template: " + line);
        }
    }

    private static String example(String key) {
        return key.replace("<n>", "0").replace("<event>", "client_connected").replaceAll("<name>|\\*", "x");
    }

    /** Each family and each key of a table needs a row. */
    private void requireRows(String name, Section section, Class<?> settings, ReferenceTable table) {
        Stream<String> families = Stream.ofNullable(settings.getAnnotation(MoreKeys.class))
                .flatMap(more -> Stream.concat(
                        Arrays.stream(more.families()).map(MoreKeys.Key::name),
                        Arrays.stream(more.withoutEffect()).flatMap(ignored -> Arrays.stream(ignored.families()))));
        Stream<String> ofTables = section.schema().tableKeys(Set.of()).stream().map(DeclaredKey::name);
        Stream.concat(families, ofTables)
                .filter(family ->
                        table.names().stream().noneMatch(key -> example(key).matches(family)))
                .forEach(family -> problems.add(name + ": the template names no key that matches " + family));
    }
}
