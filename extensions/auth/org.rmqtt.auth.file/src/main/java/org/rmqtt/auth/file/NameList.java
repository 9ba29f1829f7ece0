package org.rmqtt.auth.file;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jetbrains.annotations.Nullable;

/**
 * The user names in the first column of a CSV file as spreadsheets save it; a plain list is a file with one column. Whatever is ambiguous
 * is refused with an {@link IllegalArgumentException} that names the line and the remedy.
 */
final class NameList {
    /** What the operator has said about the first row. */
    enum Header {
        UNKNOWN,
        PRESENT,
        ABSENT
    }

    /** A user name, and the line on which its row begins. */
    record Name(int line, String text) {}

    /** By priority: a spreadsheet that separates with semicolons does not quote decimal commas. */
    private static final String SEPARATORS = "\t;,";

    private static final Pattern DECLARATION = Pattern.compile("(?i)\"?sep=(.)\"?[\t;,]*");
    private static final Pattern TITLE = Pattern.compile(
            "(mqtt)?(user|login|device|client|account|serial|thing)s?(name|id|number|no)?s?|names?|id|column1");
    private static final Pattern TOTAL = Pattern.compile("(?i)(grand )?total|sum");
    private static final Pattern ROUNDED_NUMBER = Pattern.compile("\\d([.,]\\d+)?E\\+\\d+");
    private static final Pattern PADDING = Pattern.compile("^\\h+|\\h+$");
    private static final Pattern DIGIT = Pattern.compile("\\d");
    private static final Pattern NUMBER = Pattern.compile("\\d+");
    private static final String NAME_THE_SEPARATOR =
            "put the name in double quotes, or declare the separator in a first line such as sep=;";

    /** {@code separators} has those that the row uses. */
    private record Row(int line, String name, boolean isQuoted, String separators, boolean isBlank) {}

    private final String file;
    private final List<String> lines;
    private int next;

    /** {@code file} is the name of the file that has the text. */
    NameList(String file, String text) {
        this.file = file;
        this.lines = text.lines().toList();
    }

    List<Name> read(Header header) {
        Matcher declaration = DECLARATION.matcher(lines.isEmpty() ? "" : lines.get(0));
        boolean isDeclared = declaration.matches();
        String separator = isDeclared ? declaration.group(1) : detectSeparator();
        next = isDeclared ? 1 : 0;
        List<Row> rows = new ArrayList<>();
        for (Row row = nextRow(separator); row != null; row = nextRow(separator)) {
            rows.add(row);
        }
        boolean skips = !hasCommentHeader(rows, separator, header)
                && (header == Header.PRESENT || (header == Header.UNKNOWN && hasHeader(rows)));
        List<Name> names = new ArrayList<>();
        for (Row row : rows.subList(skips && !rows.isEmpty() ? 1 : 0, rows.size())) {
            if (!isDeclared) {
                checkSeparator(row, separator);
            }
            checkName(row, header);
            names.add(new Name(row.line(), row.name()));
        }
        return names;
    }

    /** The separator of the first row; empty if that has one column. */
    private String detectSeparator() {
        Row first = nextRow(SEPARATORS);
        return SEPARATORS
                .chars()
                .mapToObj(Character::toString)
                .filter(each -> first != null && first.separators().contains(each))
                .findFirst()
                .orElse("");
    }

    /** Skips comments and blank rows; null at the end of the file. */
    private @Nullable Row nextRow(String separators) {
        while (next < lines.size()) {
            if (lines.get(next).strip().startsWith("#")) {
                next++;
                continue;
            }
            Row row = parseRow(separators);
            if (!row.isBlank()) {
                return row;
            }
        }
        return null;
    }

    /** As in RFC 4180: a cell that begins with a quote may contain separators, line breaks and doubled quotes. */
    private Row parseRow(String separators) {
        int first = next + 1;
        String line = lines.get(next++);
        StringBuilder name = new StringBuilder();
        StringBuilder used = new StringBuilder();
        boolean isInQuotes = false;
        boolean isNameQuoted = false;
        boolean isCellStart = true;
        boolean isBlank = true;
        for (int i = 0; i < line.length() || isInQuotes; i++) {
            char c = i < line.length() ? line.charAt(i) : '\n';
            if (c == '\n') {
                if (next == lines.size()) {
                    throw error(first, "a double quote is not closed");
                }
                line = lines.get(next++);
                i = -1;
            } else if (c == '"' && isInQuotes && line.startsWith("\"", i + 1)) {
                i++;
            } else if (c == '"' && (isInQuotes || isCellStart)) {
                isInQuotes = !isInQuotes;
                isNameQuoted |= used.isEmpty();
                isCellStart = false;
                continue;
            } else if (!isInQuotes && separators.indexOf(c) >= 0) {
                used.append(c);
                isCellStart = true;
                continue;
            }
            boolean isSpace = Character.isWhitespace(c) || Character.isSpaceChar(c);
            isCellStart &= isSpace;
            isBlank &= isSpace;
            if (used.isEmpty()) {
                name.append(c);
            }
        }
        return new Row(first, PADDING.matcher(name).replaceAll("").strip(), isNameQuoted, used.toString(), isBlank);
    }

    /** Whether the header is the line before the first row, which was read as a comment: {@code #} is a common title for row numbers. */
    private boolean hasCommentHeader(List<Row> rows, String separator, Header header) {
        if (header == Header.ABSENT
                || rows.isEmpty()
                || rows.get(0).separators().isEmpty()
                || isTitle(rows.get(0).name())) {
            return false;
        }
        int line = rows.get(0).line() - 1;
        while (line > 0 && lines.get(line - 1).replace(separator, "").isBlank()) {
            line--;
        }
        String comment = line == 0 ? "" : lines.get(line - 1).strip();
        if (!comment.startsWith("#") || comment.indexOf(separator, 1) < 0) {
            return false;
        }
        String title = comment.substring(0, comment.indexOf(separator, 1)).strip();
        if (isTitle(title.substring(1))) {
            return true;
        }
        boolean isProse =
                title.contains(" ") && !NUMBER.matcher(rows.get(0).name()).matches();
        if (!isProse && header == Header.UNKNOWN) {
            throw error(
                    line,
                    "\"" + title
                            + "\" may be a header above row numbers, but the first column must have the user names;"
                            + " if it has, pass --header, or --no-header if this line is a comment");
        }
        return !isProse;
    }

    /** Names of devices usually have a digit, and titles have none. */
    private boolean hasHeader(List<Row> rows) {
        if (rows.isEmpty()) {
            return false;
        }
        Row first = rows.get(0);
        boolean isTable = !first.separators().isEmpty();
        if (isTable && isTitle(first.name())) {
            return true;
        }
        List<Row> others = rows.subList(1, rows.size());
        boolean hasOnlySpace = first.name().contains(" ")
                && others.stream().noneMatch(row -> row.name().contains(" "));
        boolean lacksDigit = !hasDigit(first) && (isTable || others.stream().allMatch(NameList::hasDigit));
        // a plain list may well begin with "admin"
        boolean isExport = isTable || file.toLowerCase(Locale.ROOT).endsWith(".csv");
        if (isTitle(first.name()) || (isExport && !others.isEmpty() && (hasOnlySpace || lacksDigit))) {
            throw error(
                    first.line(),
                    "\"" + first.name()
                            + "\" may be a header; pass --header to skip this row, or --no-header to add it as a user");
        }
        return false;
    }

    private static boolean isTitle(String cell) {
        return TITLE.matcher(cell.toLowerCase(Locale.ROOT).replaceAll("[ ._-]", ""))
                .matches();
    }

    private static boolean hasDigit(Row row) {
        return DIGIT.matcher(row.name()).find();
    }

    /** A user name may contain a separator, as the subject of a certificate does. */
    private void checkSeparator(Row row, String separator) {
        if (row.isQuoted()) {
            return;
        }
        if (row.name().chars().anyMatch(c -> SEPARATORS.indexOf(c) >= 0)
                || (separator.equals(",") && row.name().contains("="))) {
            throw error(row.line(), "cannot tell where the user name ends; " + NAME_THE_SEPARATOR);
        }
        if (!separator.isEmpty() && row.separators().isEmpty()) {
            throw error(
                    row.line(),
                    "this row has one column, but the first row has several; if a name contains a separator, "
                            + NAME_THE_SEPARATOR);
        }
    }

    private void checkName(Row row, Header header) {
        if (row.name().isEmpty()) {
            throw error(row.line(), "the first column is empty; it must have the user name");
        }
        if (ROUNDED_NUMBER.matcher(row.name()).matches()) {
            throw error(
                    row.line(),
                    "the spreadsheet has rounded the number " + row.name()
                            + "; format the column as text, and save it again");
        }
        if (!row.separators().isEmpty()
                && !row.isQuoted()
                && TOTAL.matcher(row.name()).matches()) {
            throw error(row.line(), "this looks like a row of totals; delete it, or put the name in double quotes");
        }
        if (header != Header.ABSENT && !row.separators().isEmpty() && isTitle(row.name())) {
            throw error(
                    row.line(),
                    "\"" + row.name()
                            + "\" looks like a header below the first row; delete all titles and headers, and pass --no-header");
        }
    }

    private IllegalArgumentException error(int line, String problem) {
        return new IllegalArgumentException(file + ":" + line + ": " + problem);
    }
}
