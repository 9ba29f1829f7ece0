package org.rmqtt.itest.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.SourceTree;

/** {@code .ci/test} in a small repository, whose Maven only records its arguments. The module {@code user} depends on {@code base}. */
@Tag("long")
class TestCommandIT {
    /**
     * Like Maven with {@code --fail-never}, it exits with 0 after a failure. The file {@code outcome} decides how the tests of base end.
     * Those of the simulator always fail.
     */
    private static final String MAVEN = """
            #!/bin/sh
            echo "$*" >> ../calls
            case $*:$(cat ../outcome) in verify:broken) echo '[INFO] BUILD FAILURE'; exit 1 ;; esac
            case $* in *'-pl testing/org.rmqtt.simulator '*) echo '[INFO] BUILD FAILURE'; exit ;; esac
            case $* in *base*surefire:test*) ;; *) echo '[INFO] BUILD SUCCESS'; exit ;; esac
            mkdir -p base/target/surefire-reports
            report() { echo "<testsuite><testcase classname='a.$1' name='t'>$2</testcase></testsuite>" > "base/target/surefire-reports/TEST-$1.xml"; }
            report GoodTest ''
            case $(cat ../outcome) in
                pass) report BadTest ''; echo '[INFO] BUILD SUCCESS' ;;
                fail) report BadTest '<failure message="wrong"/>'; echo '[INFO] BUILD FAILURE' ;;
                crash) echo '[INFO] BUILD FAILURE' ;;
            esac
            """;

    @TempDir
    Path directory;

    private void write(String name, String text) throws Exception {
        Path file = directory.resolve("repository").resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private void module(String path, String artifact, String dependency) throws Exception {
        String uses =
                "<dependencies><dependency><artifactId>" + dependency + "</artifactId></dependency></dependencies>";
        write(path + "/pom.xml", "<project><artifactId>" + artifact + "</artifactId>" + uses + "</project>");
    }

    private String shell(String script) throws Exception {
        return Tools.run(
                directory,
                "sh",
                "-ec",
                "cd repository; export GIT_CONFIG_GLOBAL=/dev/null; " + script,
                SourceTree.root().resolve(".ci").toString());
    }

    private String test(String outcome, String arguments) throws Exception {
        return shell("echo " + outcome + " > ../outcome; rm -f ../calls; .ci/test " + arguments + " || echo exit $?");
    }

    private String calls() throws Exception {
        return Files.readString(directory.resolve("calls"));
    }

    @BeforeEach
    void createRepository() throws Exception {
        write(
                "pom.xml",
                "<project><parent><version>1</version></parent><artifactId>root</artifactId>"
                        + "<modules><module>base</module><module>other</module><module>user</module>"
                        + "<module>testing/org.rmqtt.itest</module></modules></project>");
        module("base", "base", "junit");
        module("other", "other", "junit");
        module("user", "user", "base");
        module("testing/org.rmqtt.itest", "itest", "user");
        write("base/src/test/java/a/GoodTest.java", "");
        write("base/src/test/java/a/BadTest.java", "@Tag(\"long\")");
        write("testing/org.rmqtt.itest/src/test/java/a/SlowIT.java", "@Tag(\"long\")");
        write("mvnw", MAVEN);
        write(".ci/lint", "#!/bin/sh\necho lint \"$@\" >> ../calls\n");
        write(".ci/costs", "#!/bin/sh\n");
        write(".gitignore", "target\n");
        shell("cp \"$0/test\" \"$0\"/*.py .ci; chmod +x mvnw .ci/*; git init -q; git add -A;"
                + " git -c user.name=test -c user.email=test@example.org commit -qm first");
        write("base/Changed.java", "");
    }

    @Test
    void aChangeTestsItsModuleAndTheDependentsAfterTheCheapChecks() throws Exception {
        assertThat(test("pass", "")).endsWith("\n2 passed, 0 failed\n");

        assertThat(calls())
                .containsSubsequence("-DskipTests", "lint base/Changed.java", "-pl base,user ", "-Dit.test=**/*IT")
                .containsSubsequence("-Dit.test=**/arch/*IT", "-pl base,user ")
                .doesNotContain("other");
    }

    @Test
    void aFailedUnitTestHidesNoEndToEndTestAndIsRerunAlone() throws Exception {
        assertThat(test("fail", "")).contains("FAILED a.BadTest.t: wrong").endsWith("\n1 passed, 1 failed\nexit 1\n");
        assertThat(calls()).contains("-Dit.test=**/*IT");

        assertThat(test("pass", "--failed")).endsWith(" 0 failed\n");
        assertThat(calls()).contains("-Dtest=a.BadTest ").doesNotContain("GoodTest", "lint");
        assertThat(test("pass", "--failed")).isEqualTo("No test class has failed\n");
    }

    @Test
    void theGateWaitsForItsBackgroundJobsAndReportsTheirFailures() throws Exception {
        assertThat(test("pass", "--all")).contains("FAILED simulator tests").endsWith("\nexit 1\n");

        assertThat(calls()).contains("\nlint\n", "spotless:check", "-Dit.test=**/*IT");
    }

    @Test
    void theGateRunsTheCommandOfTheReadmeAndThenOnlyTaggedTests() throws Exception {
        test("pass", "--all");

        assertThat(calls()).startsWith("verify\n");
        assertThat(calls().lines().filter(call -> call.contains("failsafe:integration-test")))
                .isNotEmpty()
                .allSatisfy(call -> assertThat(call).contains("(long | soak)").doesNotContain("other", "user"));
    }

    @Test
    void theGateFailsWithTheCommandOfTheReadme() throws Exception {
        assertThat(test("broken", "--all")).contains("FAILED verify").endsWith("\nexit 1\n");
    }

    @Test
    void aFailureWithoutAReportFailsTheRun() throws Exception {
        assertThat(test("crash", "")).contains("FAILED unit tests").endsWith(" 1 failed\nexit 1\n");
    }
}
