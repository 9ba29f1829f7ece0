package org.rmqtt.shell;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.rmqtt.api.operation.AuditLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the shell commands that may change something to the audit log. */
final class ShellAudit {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.LOGGER);

    /** One command that only reads. Gogo's syntax can hide further commands in an argument. */
    private static final Pattern READS = Pattern.compile(
            "(?:(?:clients|health|retained|subs|routes|cluster|zones|status|stats|metrics|bans|help|lb|config show)(?: [^;|(){}<>`&\\n]*)?|plugins|log level|config history|)");

    /** Commands whose arguments are neither secrets nor payloads. */
    private static final Pattern PLAIN = Pattern.compile(
            "(?:plugins|config (?:start|stop|unset|rollback)|user add|kick|giveup|trace|ban|unban|log|start|stop|uninstall) [^;|(){}<>`&]*");

    /** The verb and the name of {@code rmqttd link}. The words after them may have a secret. */
    private static final Pattern LINK = Pattern.compile("linksetup '(\\w+)' '([\\w.-]{1,100})'(?: '[\\w-]++')*+");

    private static final int MAX_CHARS = 300;

    private ShellAudit() {}

    static void record(BundleContext context, String line) {
        String command = line.strip().replaceFirst("^(?:rmqtt|felix|gogo):", "");
        if (READS.matcher(command).matches()) {
            return;
        }
        String[] words = command.substring(0, Math.min(command.length(), MAX_CHARS))
                .replaceAll("\\p{Cntrl}", " ")
                .split(" ", 2);
        String about = words.length == 1 ? "" : PLAIN.matcher(command).matches() ? words[1] : "...";
        Matcher link = LINK.matcher(command);
        if (link.matches()) {
            about = link.group(1) + " " + link.group(2);
        }
        LOG.info("shell: {} {}", words[0], about);
        ServiceReference<AuditLog> reference = context.getServiceReference(AuditLog.class);
        AuditLog log = reference == null ? null : context.getService(reference);
        if (log != null) {
            log.record("(shell)", "127.0.0.1", words[0], about);
            context.ungetService(reference);
        }
    }
}
