package org.rmqtt.config.key;

import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Finds the known name that somebody may have meant. */
public final class Nearest {
    private Nearest() {}

    /** The name with the fewest differing letters, if they are not too many. */
    public static Optional<String> to(String wanted, Collection<String> known) {
        return known.stream()
                .min(Comparator.comparingInt(name -> distance(wanted, name)))
                .filter(name -> distance(wanted, name) <= Math.max(3, wanted.length() / 3));
    }

    /** How many letters must be added, removed or exchanged (Levenshtein). */
    private static int distance(String a, String b) {
        int[] row = new int[b.length() + 1];
        for (int j = 0; j < row.length; j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int exchanged = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(exchanged, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[b.length()];
    }

    /** Whether a name is a slip for another one, or the same but for case and punctuation. Stricter than {@link #to}. */
    public static boolean isSlip(String written, String known, int tolerance) {
        String a = letters(written);
        String b = letters(known);
        return distance(a, b) <= tolerance
                || Arrays.equals(
                        a.chars().sorted().toArray(), b.chars().sorted().toArray());
    }

    private static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
    }

    /** What to say behind an unknown name; empty if none is near. */
    public static String hint(String wanted, Collection<String> known) {
        return to(wanted, known).map(name -> "; did you mean " + name + "?").orElse("");
    }
}
