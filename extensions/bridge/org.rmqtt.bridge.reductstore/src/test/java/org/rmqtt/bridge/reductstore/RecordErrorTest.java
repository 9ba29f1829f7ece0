package org.rmqtt.bridge.reductstore;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordErrorTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'' | NONE",
                "409,A record with timestamp 1 already exists | TIMESTAMP_TAKEN",
                "409,Bucket 'b' is being deleted | OTHER",
                "400,Quota of 'b' exceeded | QUOTA",
                "400,Content is smaller than in content-length | OTHER",
                "422,Invalid label | MESSAGE",
                "500,No space left | OTHER"
            })
    void onlyAFaultOfTheRecordIsPermanent(String error, RecordError expected) {
        assertThat(RecordError.of(error)).isEqualTo(expected);
    }
}
