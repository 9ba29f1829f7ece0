package org.rmqtt.launcher.startup;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarInputStream;

/** Classes of bundles in the executable jar, for tools that need no framework. Nothing is unpacked. */
public final class BundleClasses extends ClassLoader {
    private static final String SUFFIX = ".class";

    private final Map<String, byte[]> classes = new HashMap<>();
    private final Map<String, byte[]> resources = new HashMap<>();

    /** Loads the classes of the bundles whose file names begin with one of these. */
    public BundleClasses(List<String> bundles) throws IOException {
        super(BundleClasses.class.getClassLoader());
        for (String name : BundleStore.names()) {
            if (bundles.stream().anyMatch(name::startsWith)) {
                read(name);
            }
        }
    }

    /** Adds the classes of a jar that lies next to the bundles. */
    public void read(String bundle) throws IOException {
        read(BundleStore.open(bundle));
    }

    private void read(InputStream content) throws IOException {
        try (JarInputStream jar = new JarInputStream(content)) {
            for (JarEntry entry = jar.getNextJarEntry(); entry != null; entry = jar.getNextJarEntry()) {
                String name = entry.getName();
                if (name.endsWith(SUFFIX) && !name.startsWith("META-INF/")) {
                    String type =
                            name.substring(0, name.length() - SUFFIX.length()).replace('/', '.');
                    classes.putIfAbsent(type, jar.readAllBytes());
                } else if (name.endsWith(".jar")) {
                    read(new ByteArrayInputStream(jar.readAllBytes()));
                } else if (!entry.isDirectory() && !name.startsWith("META-INF/")) {
                    resources.putIfAbsent(name, jar.readAllBytes());
                }
            }
        }
    }

    @Override
    public InputStream getResourceAsStream(String name) {
        return resources.containsKey(name)
                ? new ByteArrayInputStream(resources.get(name))
                : super.getResourceAsStream(name);
    }

    /** The bundles come first, because the launcher has copies of some of their classes, without the libraries that those use. */
    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        byte[] bytes = classes.remove(name);
        return bytes == null ? super.loadClass(name, resolve) : defineClass(name, bytes, 0, bytes.length);
    }

    /** Runs a class that has {@code static int run(String[], PrintStream, PrintStream)}; gives its exit code. */
    public int run(String tool, List<String> arguments, PrintStream out, PrintStream err) throws IOException {
        try {
            return (int) loadClass(tool)
                    .getMethod("run", String[].class, PrintStream.class, PrintStream.class)
                    .invoke(null, arguments.toArray(String[]::new), out, err);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof IOException cause) {
                throw cause;
            }
            throw new IllegalStateException(arguments.get(0) + " failed", e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IOException("the jar is incomplete: " + tool + " is missing; rebuild it", e);
        }
    }
}
