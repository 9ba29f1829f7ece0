package org.rmqtt.api.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * Writes subjects as RMQTT does, whose access rules name users that way: {@code C=DE, O=Example, Inc., CN=device-7}, in the
 * order of the certificate and with values as they are. Stateless.
 */
public final class SubjectNames {
    private static final String COMMON_NAME = "2.5.4.3";
    private static final Map<String, String> TYPES = Map.ofEntries(
            Map.entry(COMMON_NAME, "CN"),
            Map.entry("2.5.4.4", "surname"),
            Map.entry("2.5.4.5", "serialNumber"),
            Map.entry("2.5.4.6", "C"),
            Map.entry("2.5.4.7", "L"),
            Map.entry("2.5.4.8", "ST"),
            Map.entry("2.5.4.9", "streetAddress"),
            Map.entry("2.5.4.10", "O"),
            Map.entry("2.5.4.11", "OU"),
            Map.entry("2.5.4.12", "title"),
            Map.entry("2.5.4.13", "description"),
            Map.entry("2.5.4.15", "businessCategory"),
            Map.entry("2.5.4.16", "postalAddress"),
            Map.entry("2.5.4.17", "postalCode"),
            Map.entry("2.5.4.41", "name"),
            Map.entry("2.5.4.42", "givenName"),
            Map.entry("2.5.4.43", "initials"),
            Map.entry("2.5.4.44", "generationQualifier"),
            Map.entry("2.5.4.45", "uniqueIdentifier"),
            Map.entry("2.5.4.46", "dnQualifier"),
            Map.entry("0.9.2342.19200300.100.1.1", "uid"),
            Map.entry("1.2.840.113549.1.9.2", "unstructuredName"),
            Map.entry("1.3.6.1.4.1.311.60.2.1.1", "msJurisdictionLocality"),
            Map.entry("1.3.6.1.4.1.311.60.2.1.2", "msJurisdictionStateOrProvince"),
            Map.entry("1.3.6.1.4.1.311.60.2.1.3", "msJurisdictionCountry"),
            Map.entry("0.9.2342.19200300.100.1.25", "DC"),
            Map.entry("1.2.840.113549.1.9.1", "Email"));

    /** The tags of UTF8String, NumericString, PrintableString, TeletexString, IA5String, VisibleString and GeneralString. */
    private static final Set<Integer> TEXTS = Set.of(0x0C, 0x12, 0x13, 0x14, 0x16, 0x1A, 0x1B);

    private static final int UNIVERSAL_STRING = 0x1C;
    private static final int BMP_STRING = 0x1E;

    private SubjectNames() {}

    /** The whole subject. */
    public static String of(X500Principal subject) {
        Der.Value name = Der.Value.of(subject.getEncoded());
        return name.parts().stream()
                .map(set -> set.parts().stream().map(SubjectNames::attribute).collect(Collectors.joining(" + ")))
                .collect(Collectors.joining(", "));
    }

    /** The first common name, also within a multi-valued RDN; null if there is none. */
    public static String commonName(X500Principal subject) {
        return commonNames(subject).findFirst().orElse(null);
    }

    static Stream<String> commonNames(X500Principal subject) {
        return Der.Value.of(subject.getEncoded()).parts().stream()
                .flatMap(set -> set.parts().stream())
                .map(Der.Value::parts)
                .filter(both -> both.get(0).identifier().equals(COMMON_NAME))
                .map(both -> text(both.get(1)));
    }

    private static String attribute(Der.Value typeAndValue) {
        List<Der.Value> both = typeAndValue.parts();
        String type = both.get(0).identifier();
        return TYPES.getOrDefault(type, "OID(" + type + ")") + "=" + text(both.get(1));
    }

    private static String text(Der.Value value) {
        byte[] bytes = value.content();
        if (value.tag() == BMP_STRING || value.tag() == UNIVERSAL_STRING) {
            return new String(bytes, Charset.forName(value.tag() == BMP_STRING ? "UTF-16BE" : "UTF-32BE"));
        }
        if (!TEXTS.contains(value.tag())) {
            return HexFormat.of().withUpperCase().formatHex(bytes);
        }
        // older authorities write Latin-1; replacement characters would give different devices one name
        String text = new String(bytes, UTF_8);
        return Arrays.equals(text.getBytes(UTF_8), bytes) ? text : new String(bytes, ISO_8859_1);
    }
}
