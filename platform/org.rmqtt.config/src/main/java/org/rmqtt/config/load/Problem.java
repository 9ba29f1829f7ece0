package org.rmqtt.config.load;

/**
 * Something in the configuration that somebody should know of.
 *
 * @param severity how bad it is
 * @param text what and where
 * @param isOversight whether somebody has written something that is ignored, although they may rely on it
 * @param unclaimedPlugin the plug-in after which an ignored file is named; empty for any other problem
 */
public record Problem(Severity severity, String text, boolean isOversight, String unclaimedPlugin) {
    /** A problem that is an oversight only if it is a {@link Severity#FLAW}. */
    public Problem(Severity severity, String text) {
        this(severity, text, severity == Severity.FLAW, "");
    }

    /** Whether this says that no plug-in is known to read the file of this one. */
    public boolean isUnclaimedFileOf(String plugin) {
        return !unclaimedPlugin.isEmpty() && unclaimedPlugin.equals(plugin);
    }

    /** How bad a problem is. */
    public enum Severity {
        /** The configuration is not taken. */
        ERROR,
        /** It is taken without a part that is wrong. */
        FLAW,
        /** It is taken, but somebody may have meant something else. */
        WARNING,
        /** Worth a line. */
        INFO
    }
}
