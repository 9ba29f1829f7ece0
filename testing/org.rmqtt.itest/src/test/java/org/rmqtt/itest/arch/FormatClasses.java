package org.rmqtt.itest.arch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaAnnotation;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.test.support.SourceTree;
import org.rmqtt.test.support.format.FormatSample;

/** Finds the classes that write bytes, and the tests that have samples of them, in the compiled modules. */
final class FormatClasses {
    /** A class is a writer if it makes one of these calls. */
    private static final List<Call> WRITES = List.of(
            new Call(List.of("DataOutputStream", "FileOutputStream"), List.of("<init>")),
            new Call(List.of("DataOutputStream", "DataOutput", "CodedOutputStream"), List.of("write")),
            new Call(List.of("Files"), List.of("write", "newOutputStream", "newBufferedWriter")),
            new Call(List.of("OwnerFile", "WholeFile"), List.of("write")),
            new Call(List.of("StateFile"), List.of("<init>", "write")),
            new Call(List.of("ByteBuffer"), List.of("putShort", "putInt", "putLong")));

    /** Simple class names, and prefixes of method names. */
    private record Call(List<String> owners, List<String> methods) {
        boolean matches(JavaAccess<?> access) {
            return owners.contains(access.getTargetOwner().getSimpleName())
                    && methods.stream().anyMatch(access.getName()::startsWith);
        }

        boolean isNamedIn(String constants) {
            return owners.stream().anyMatch(constants::contains)
                    && methods.stream().anyMatch(constants::contains);
        }
    }

    /** The values of a {@link FormatSample}, with qualified class names. */
    record SampleTest(String file, List<String> writers) {}

    private FormatClasses() {}

    /** The directories with a relative path in the modules that a broker runs. */
    static List<Path> inProductModules(String directory) {
        return SourceTree.modules().stream()
                .filter(module ->
                        !SourceTree.root().relativize(module).toString().matches("testing.*|sdk.*|.*packaging"))
                .map(module -> module.resolve(directory))
                .filter(Files::isDirectory)
                .toList();
    }

    static List<Path> find(Path directory, String suffix) {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<SampleTest> sampleTests() {
        return load("target/test-classes", "FormatTest.class", file -> true).stream()
                .flatMap(test -> test.getMethods().stream())
                .flatMap(method -> method.tryGetAnnotationOfType(FormatSample.class.getName()).stream())
                .map(FormatClasses::sampleTest)
                .toList();
    }

    private static SampleTest sampleTest(JavaAnnotation<?> annotation) {
        JavaClass[] writers = (JavaClass[]) annotation.get("writers").orElseThrow();
        return new SampleTest(
                (String) annotation.get("file").orElseThrow(),
                Stream.of(writers).map(JavaClass::getName).toList());
    }

    /** The names of top-level classes, without those that protoc has generated. */
    static Set<String> writers() {
        return load("target/classes", ".class", FormatClasses::mayWrite).stream()
                .filter(FormatClasses::writes)
                .map(type -> type.getName().replaceFirst("\\$.*", ""))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean writes(JavaClass type) {
        return type.getAccessesFromSelf().stream()
                .anyMatch(access -> WRITES.stream().anyMatch(call -> call.matches(access)));
    }

    /** Searches the constant pool for the names, which is many times faster than importing every class. */
    private static boolean mayWrite(Path classFile) {
        try {
            String constants = Files.readString(classFile, ISO_8859_1);
            return !constants.contains("com/google/protobuf/GeneratedMessage")
                    && WRITES.stream().anyMatch(call -> call.isNamedIn(constants));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static JavaClasses load(String directory, String suffix, Predicate<Path> isWanted) {
        List<Path> files = inProductModules(directory + "/org/rmqtt").stream()
                .flatMap(classes -> find(classes, suffix).stream())
                .filter(isWanted)
                .toList();
        return ArchConfiguration.withThreadLocalScope(configuration -> {
            configuration.setResolveMissingDependenciesFromClassPath(false);
            return new ClassFileImporter().importPaths(files);
        });
    }
}
