package org.rmqtt.console;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretRedactorTest {
    private final SecretRedactor redactor = new SecretRedactor();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            password = a "b\\/<é&  | password = ***
            password&nbsp;=&nbsp;a&nbsp;&quot;b\\/&lt;&#xe9;&amp;<br/> | password&nbsp;=&nbsp;***<br/>
            ["password = a \\"b\\\\\\/<\\u00e9&"] | ["password = ***"]
            {"key":"password","value":"a \\"b\\\\/<é&"} | {"key":"password","value":"***"}
            "password":{"name":"P","type":1,"value":"a \\"b\\\\/<é&"} | "password":{"name":"P","type":1,"value":"***"}
            """)
    void hidesASecretInEachFormat(String page, String expected) {
        redactor.add("password", "a \"b\\/<é&");
        assertThat(redactor.redact(page)).isEqualTo(expected);
    }

    @Test
    void hidesAllItemsAndLinesOfAValue() {
        redactor.add("rules", new String[] {"['allow', {password = 'x'}]", "['deny', 'all']"});
        redactor.add("token", "first\nsecond");
        assertThat(redactor.redact("rules = [['allow', {password = 'x'}], ['deny', 'all']]\ntoken = first\nsecond\n"))
                .isEqualTo("rules = [***]\ntoken = ***\n");
        assertThat(redactor.redact("[\"token = first\",\"second\"]")).isEqualTo("[\"token = ***\"]");
    }

    @Test
    void theLongestSecretOfAKeyIsHidden() {
        redactor.add("token", "ab");
        redactor.add("token", "abcd");
        assertThat(redactor.redact("token = abcd, token = ab")).isEqualTo("token = ***, token = ***");
    }

    @Test
    void leavesOtherValuesAndOtherOccurrencesOfASecretUnchanged() {
        redactor.add("password", "name");
        redactor.add("url", "http://example.org/");
        assertThat(redactor.redact("url = http://example.org/ \"password\":{\"name\":\"name\",\"value\":\"name\"}"))
                .isEqualTo("url = http://example.org/ \"password\":{\"name\":\"name\",\"value\":\"***\"}");
    }
}
