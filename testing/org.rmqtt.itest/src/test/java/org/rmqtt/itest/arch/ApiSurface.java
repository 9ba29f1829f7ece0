package org.rmqtt.itest.arch;

import aQute.bnd.classfile.Attribute;
import aQute.bnd.classfile.ClassFile;
import aQute.bnd.classfile.FieldInfo;
import aQute.bnd.classfile.MemberInfo;
import aQute.bnd.classfile.MethodInfo;
import aQute.bnd.classfile.builder.ClassFileBuilder;
import aQute.bnd.header.Attrs;
import aQute.bnd.header.Parameters;
import aQute.bnd.osgi.Constants;
import aQute.bnd.osgi.EmbeddedResource;
import aQute.bnd.osgi.Jar;
import aQute.bnd.version.Version;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.JarInputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * What a build offers to plug-ins: the exported packages of its bundles, and the classes of its own ones without their code.
 *
 * <p>{@code ApiSurface BASELINE RMQTT_JAR OPTIONAL_JAR...} writes the baseline of a release.
 */
final class ApiSurface {
    /** The packages that later builds must export, with their version ranges. */
    static final String REQUIRED = "Required-Package";

    private static final String OURS = "org.rmqtt.";

    /** Only its version is checked here. No plug-in uses its classes, and {@code DataFormatsIT} checks their schemas. */
    private static final String GENERATED = "org.rmqtt.wire";

    private static final Set<String> KEPT_ATTRIBUTES = Set.of(
            "ConstantValue",
            "Signature",
            "AnnotationDefault",
            "Deprecated",
            "RuntimeVisibleAnnotations",
            "RuntimeInvisibleAnnotations");

    /** Of all bundles. */
    private final Parameters exports = new Parameters();

    /** Of the bundles that this project builds, including those that wrap a library. */
    private final Parameters ownExports = new Parameters();

    private final Map<String, ClassFile> classes = new TreeMap<>();

    ApiSurface(Path executableJar) throws IOException {
        try (ZipFile jar = new ZipFile(executableJar.toFile())) {
            for (ZipEntry entry : jar.stream()
                    .filter(each -> each.getName().matches("bundles/.*\\.jar"))
                    .toList()) {
                try (JarInputStream bundle = new JarInputStream(jar.getInputStream(entry), false)) {
                    add(bundle, entry.getName().startsWith("bundles/" + OURS));
                }
            }
        }
    }

    public static void main(String[] arguments) throws Exception {
        List<Path> optionalJars = Stream.of(arguments).skip(2).map(Path::of).toList();
        try (Jar baseline = new ApiSurface(Path.of(arguments[1])).baseline(optionalJars);
                OutputStream out = new GZIPOutputStream(Files.newOutputStream(Path.of(arguments[0])))) {
            // compressed as a whole, the many small classes need a third of the space
            baseline.setCompression(Jar.Compression.STORE);
            baseline.setReproducible("true");
            baseline.write(out);
        }
    }

    static Jar read(Path baseline) throws IOException {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(baseline))) {
            return new Jar(baseline.toString(), in);
        }
    }

    private void add(JarInputStream bundle, boolean isOwn) throws IOException {
        Parameters exported = bundle.getManifest() == null
                ? new Parameters()
                : header(bundle.getManifest(), Constants.EXPORT_PACKAGE);
        exported.forEach(exports::add);
        if (!isOwn) {
            return;
        }
        ownExports.putAll(exported);
        for (ZipEntry entry = bundle.getNextEntry(); entry != null; entry = bundle.getNextEntry()) {
            String name = packageOf(entry.getName());
            if (entry.getName().endsWith(".class") && name.startsWith(OURS) && exported.containsKey(name)) {
                ClassFile type =
                        ClassFile.parseClassFile(new DataInputStream(new ByteArrayInputStream(bundle.readAllBytes())));
                classes.put(type.this_class, type);
            }
        }
    }

    static Parameters header(Manifest manifest, String name) {
        return new Parameters(manifest.getMainAttributes().getValue(name));
    }

    private static String packageOf(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/'))).replace('/', '.');
    }

    /** The versions in which some bundle exports a package. */
    List<Version> versions(String name) {
        return exports.entrySet().stream()
                .filter(export -> export.getKey().replace("~", "").equals(name))
                .map(export -> Version.parseVersion(export.getValue().getVersion()))
                .toList();
    }

    /** The exported packages of this project, as one bundle. */
    Jar current() throws IOException {
        return bundle(ownExports);
    }

    /**
     * What a release promises. A package that is exported for friends only is left out, unless an optional jar imports it: users
     * continue to run the optional jars of the previous release.
     */
    Jar baseline(List<Path> optionalJars) throws Exception {
        Parameters required = new Parameters();
        for (Path path : optionalJars) {
            try (JarFile jar = new JarFile(path.toFile())) {
                header(jar.getManifest(), Constants.IMPORT_PACKAGE).forEach((name, attributes) -> {
                    // the framework exports the others
                    if (exports.containsKey(name)) {
                        required.add(name, version(attributes.getVersion() == null ? "0" : attributes.getVersion()));
                    }
                });
            }
        }
        Parameters promised = new Parameters();
        ownExports.forEach((name, attributes) -> {
            if (required.containsKey(name)
                    || !(attributes.containsKey("x-friends:") || attributes.containsKey("x-internal:"))) {
                promised.put(name, attributes);
            }
        });
        // a wrapped library has its own compatibility rules, so only its version is checked
        promised.forEach((name, attributes) -> {
            Version version = Version.parseVersion(attributes.getVersion());
            required.add(name, version("[" + version + "," + (version.getMajor() + 1) + ")"));
        });
        Jar baseline = bundle(promised);
        baseline.getManifest().getMainAttributes().putValue(REQUIRED, required.toString());
        return baseline;
    }

    private static Attrs version(String text) {
        Attrs attributes = new Attrs();
        attributes.put(Constants.VERSION_ATTRIBUTE, text);
        return attributes;
    }

    private Jar bundle(Parameters packages) throws IOException {
        Parameters own = new Parameters();
        packages.forEach((name, attributes) -> {
            if (name.startsWith(OURS) && !name.equals(GENERATED)) {
                own.put(name, version(attributes.getVersion()));
            }
        });
        Manifest manifest = new Manifest();
        Attributes headers = manifest.getMainAttributes();
        headers.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        headers.putValue(Constants.BUNDLE_MANIFESTVERSION, "2");
        headers.putValue(Constants.BUNDLE_SYMBOLICNAME, "org.rmqtt");
        headers.putValue(Constants.BUNDLE_VERSION, "0.0.0");
        headers.putValue(Constants.EXPORT_PACKAGE, own.toString());
        Jar jar = new Jar("org.rmqtt");
        jar.setManifest(manifest);

        Deque<ClassFile> pending = new ArrayDeque<>(classes.values().stream()
                .filter(type -> own.containsKey(packageOf(type.this_class)))
                .filter(type -> Modifier.isPublic(type.access) || type.this_class.endsWith("/package-info"))
                .toList());
        for (ClassFile type = pending.poll(); type != null; type = pending.poll()) {
            jar.putResource(
                    type.this_class + ".class",
                    new EmbeddedResource(withoutCode(type).write(), 0));
            // a public class offers the members that it inherits from a package-private one
            Stream.concat(Stream.of(type.super_class), Stream.of(type.interfaces))
                    .filter(name -> classes.containsKey(name) && jar.getResource(name + ".class") == null)
                    .forEach(name -> pending.add(classes.get(name)));
        }
        return jar;
    }

    private static ClassFile withoutCode(ClassFile type) {
        return new ClassFileBuilder(
                        type.access,
                        type.major_version,
                        type.minor_version,
                        type.this_class,
                        type.super_class,
                        type.interfaces)
                .attributes(kept(type.attributes))
                .fields(Stream.of(type.fields)
                        .filter(ApiSurface::isVisible)
                        .map(field -> new FieldInfo(field.access, field.name, field.descriptor, kept(field.attributes)))
                        .toList())
                .methods(Stream.of(type.methods)
                        .filter(ApiSurface::isVisible)
                        .map(method ->
                                new MethodInfo(method.access, method.name, method.descriptor, kept(method.attributes)))
                        .toList())
                .build();
    }

    private static boolean isVisible(MemberInfo member) {
        return Modifier.isPublic(member.access) || Modifier.isProtected(member.access);
    }

    private static Attribute[] kept(Attribute[] attributes) {
        return Stream.of(attributes)
                .filter(attribute -> KEPT_ATTRIBUTES.contains(attribute.name()))
                .toArray(Attribute[]::new);
    }
}
