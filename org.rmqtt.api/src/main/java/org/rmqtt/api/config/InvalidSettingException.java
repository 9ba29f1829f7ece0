package org.rmqtt.api.config;

/** A key or table is invalid. Thrown from a {@link SettingsCheck}, it is reported with file and line. */
public final class InvalidSettingException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    /** The key or table. */
    private final String path;

    /** Takes the path and text of a {@link Finding}. */
    public InvalidSettingException(String path, String message) {
        super(message);
        this.path = path;
    }

    /** The key or table that it is about. */
    public String path() {
        return path;
    }
}
