package org.rmqtt.auth.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueryTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a = ${username} OR a = '${peerhost}' | a = ? OR a = ? | ${username} ${peerhost}
            a IN ('%u', '$all') AND b = %c | a IN (?, '$all') AND b = ? | %u %c
            site = ${client_attrs.site} | site = ? | ${client_attrs.site}
            a LIKE 'a%' OR a like '%admin%' OR a ILIKE '%a' | a LIKE 'a%' OR a like '%admin%' OR a ILIKE '%a' | ``
            SELECT 'own/%c/#', id %c, '%Y-%m' | SELECT 'own/%c/#', id %c, '%Y-%m' | ``
            SELECT '${%}Y', '${%}', 'own/${$}{clientid}' | SELECT '%Y', '%', 'own/${clientid}' | ``
            """)
    void bindsPlaceholdersAndLeavesThePercentSignsOfSqlAlone(String text, String sql, String placeholders) {
        Query query = Query.parse("acl_query", text);

        assertThat(query.sql()).isEqualTo(sql);
        assertThat(String.join(" ", query.placeholders())).isEqualTo(placeholders);
    }
}
