package org.rmqtt.config.key;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.config.MoreKeys;

/** Loads from the API, then from a library, then from one jar and its nested jars, then from what this bundle imports, then from shared libraries. */
final class JarClasses extends ClassLoader implements Libraries.Library {
    private final BundleJar jar;
    private final SharedLibraries shared;
    private final Libraries.@Nullable Library library;
    private final List<LibraryClasses> nested;

    JarClasses(BundleJar jar, Libraries.@Nullable Library library, @Nullable String classPath, SharedLibraries shared) {
        super(MoreKeys.class.getClassLoader());
        this.nested = Stream.ofNullable(classPath)
                .flatMap(entries -> Stream.of(entries.split("[,;]", -1)))
                .map(String::strip)
                .filter(entry -> entry.endsWith(".jar"))
                .map(entry -> new LibraryClasses(entry, new BundleJar.Nested(jar, entry), shared))
                .toList();
        this.library = library;
        this.jar = jar;
        this.shared = shared;
    }

    BundleJar jar() {
        return jar;
    }

    @Override
    public boolean exports(String className) throws IOException {
        return jar.read(fileOf(className)) != null;
    }

    @Override
    public byte @Nullable [] entry(String name) throws IOException {
        byte[] own = jar.read(name);
        return own != null || library == null ? own : library.entry(name);
    }

    private static String fileOf(String className) {
        return className.replace('.', '/') + ".class";
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try {
            if (library != null && library.exports(name)) {
                return library.loadClass(name);
            }
            byte[] bytes = jar.read(fileOf(name));
            for (int i = 0; bytes == null && i < nested.size(); i++) {
                bytes = nested.get(i).bytes(name);
            }
            if (bytes != null) {
                return defineClass(name, bytes, 0, bytes.length);
            }
            return name.startsWith("javax.")
                    ? ClassLoader.getPlatformClassLoader().loadClass(name)
                    : imported(name);
        } catch (IOException e) {
            throw new ClassNotFoundException(name + ": " + e.getMessage(), e);
        }
    }

    private Class<?> imported(String name) throws ClassNotFoundException {
        try {
            return JarClasses.class.getClassLoader().loadClass(name);
        } catch (ClassNotFoundException e) {
            return shared.loadClass(name);
        }
    }
}
