package org.rmqtt.config.key;

import java.io.IOException;
import java.lang.ref.SoftReference;
import java.util.Map;

/** Loads a bundle that imports only shared libraries. It reads the whole jar at once, because a library has too many classes to open the jar for each. */
final class LibraryClasses extends ClassLoader implements Libraries.Library {
    private final String exported;
    private final BundleJar jar;
    private final SharedLibraries shared;
    private SoftReference<Map<String, byte[]>> entries = new SoftReference<>(null);

    LibraryClasses(String exported, BundleJar jar, SharedLibraries shared) {
        super(ClassLoader.getPlatformClassLoader());
        this.exported = exported;
        this.jar = jar;
        this.shared = shared;
    }

    @Override
    public boolean exports(String className) {
        return className.startsWith(exported + ".");
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        byte[] bytes = bytes(name);
        if (bytes == null) {
            return shared.loadClass(name);
        }
        return defineClass(name, bytes, 0, bytes.length);
    }

    /** The class file, or null if the jar has none of this name. */
    synchronized byte[] bytes(String name) throws ClassNotFoundException {
        Map<String, byte[]> all = entries.get();
        if (all == null) {
            try {
                all = jar.readAll();
            } catch (IOException e) {
                throw new ClassNotFoundException(name + ": " + e.getMessage(), e);
            }
            entries = new SoftReference<>(all);
        }
        return all.get(name.replace('.', '/') + ".class");
    }
}
