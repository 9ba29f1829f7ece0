package org.rmqtt.test.support.format;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.opentest4j.AssertionFailedError;
import org.rmqtt.test.support.SourceTree;

/** Gives a {@link FormatSample} test its sample, and compares the result with the checked-in file. */
final class SampleComparison implements ParameterResolver, AfterTestExecutionCallback {
    private static final String ADVICE = """
            This build does not write the bytes of %1$s.
            If the previous release reads the new form, or safely ignores it, replace the sample:
              cp %2$s %1$s
            Otherwise add a row with a higher level to DataFormat, and write that form only from that level on.""";

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Sample.class;
    }

    @Override
    public Sample resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return sample(context);
    }

    private static Sample sample(ExtensionContext context) {
        return context.getStore(ExtensionContext.Namespace.create(SampleComparison.class))
                .getOrComputeIfAbsent(context.getUniqueId(), id -> new Sample(), Sample.class);
    }

    @Override
    public void afterTestExecution(ExtensionContext context) throws IOException {
        if (context.getExecutionException().isEmpty()) {
            String file = context.getRequiredTestMethod()
                    .getAnnotation(FormatSample.class)
                    .file();
            compare(sample(context), SourceTree.root().resolve("cnf/formats/" + file), Path.of("target/formats", file));
        }
    }

    /** Writes the sample to {@code copy} if it differs. */
    static void compare(Sample sample, Path checkedIn, Path copy) throws IOException {
        String actual = sample.toString();
        if (actual.isEmpty()) {
            throw new AssertionFailedError("The test has added nothing to its sample");
        }
        String expected = Files.exists(checkedIn) ? Files.readString(checkedIn) : "";
        if (!actual.equals(expected)) {
            Files.createDirectories(copy.getParent());
            Files.writeString(copy, actual);
            throw new AssertionFailedError(ADVICE.formatted(checkedIn, copy.toAbsolutePath()), expected, actual);
        }
    }
}
