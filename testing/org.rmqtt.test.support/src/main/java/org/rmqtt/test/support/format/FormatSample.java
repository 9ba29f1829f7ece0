package org.rmqtt.test.support.format;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A test that adds the output of production writers to its {@link Sample} parameter. It fails unless the result equals the checked-in
 * file. The name of its class must end in {@code FormatTest}, because {@code DataFormatsIT} reads only those classes.
 */
@Test
@ExtendWith(SampleComparison.class)
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface FormatSample {
    /** The file in {@code cnf/formats}. Its directory is a constant of {@code DataFormat}: {@code raft-log/batch.txt} for {@code RAFT_LOG}. */
    String file();

    /** The production classes that define the bytes of this sample. */
    Class<?>[] writers();
}
