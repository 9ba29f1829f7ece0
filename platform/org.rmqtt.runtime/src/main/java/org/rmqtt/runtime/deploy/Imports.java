package org.rmqtt.runtime.deploy;

import java.util.Arrays;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.framework.Constants;
import org.rmqtt.support.jar.BundleFile;

/** Finds dependencies by the manifests, for bundles that have not been wired in this process. */
final class Imports {
    private Imports() {}

    /** Whether a bundle names a library or one of its packages, in any version. */
    static boolean uses(BundleFile user, BundleFile library) {
        return names(user, Constants.REQUIRE_BUNDLE).contains(library.symbolicName())
                || !Collections.disjoint(
                        names(user, Constants.IMPORT_PACKAGE), names(library, Constants.EXPORT_PACKAGE));
    }

    /** The clauses of a header without their attributes and directives. */
    private static Set<String> names(BundleFile jar, String header) {
        String clauses = Objects.requireNonNullElse(jar.headers().getValue(header), "");
        return Arrays.stream(clauses.replaceAll("\"[^\"]*\"", "").split("[,;]"))
                .map(String::strip)
                .filter(part -> !part.isEmpty() && !part.contains("="))
                .collect(Collectors.toSet());
    }
}
