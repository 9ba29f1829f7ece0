package org.rmqtt.auth.ldap;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.LDAPURL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.tls.FileChecks;

/** Checks the settings of {@code rmqtt-auth-ldap} without connecting. */
final class LdapCheck implements SettingsCheck {
    @Override
    public List<Finding> checkUsable(Table settings, Function<String, Path> files) {
        return new FileChecks(settings, files).authorities("tls.ca").findings();
    }

    @Override
    public List<Finding> check(Table settings) {
        List<Finding> found = new ArrayList<>();
        for (String key : List.of("url", "base_dn", "username_attribute", "group_member_attribute")) {
            if (settings.text(key).isBlank()) {
                found.add(Finding.invalid(key, key + " is missing"));
            }
        }
        settings.texts("url").forEach(url -> checkUrl(url, settings, found));
        if (settings.text("bind_dn").isBlank() != settings.text("bind_password").isEmpty()) {
            found.add(Finding.invalid("bind_dn", "bind_dn and bind_password must be set together"));
        }
        // not bind_dn: Active Directory also accepts user@domain
        for (String key : List.of("base_dn", "group_base_dn")) {
            if (!DN.isValidDN(settings.text(key))) {
                found.add(Finding.invalid(key, key + " is not a valid DN, such as dc=example,dc=com"));
            }
        }
        try {
            var _ = new UserFilter(settings.text("filter"));
        } catch (IllegalArgumentException e) {
            found.add(Finding.invalid("filter", String.valueOf(e.getMessage())));
        }
        return found.stream().distinct().toList();
    }

    private static void checkUrl(String url, Table settings, List<Finding> found) {
        boolean isSecure = url.matches("(?i)ldaps:.*");
        if (!isValid(url)) {
            found.add(Finding.invalid("url", "url must be ldap://host:port or ldaps://host:port, or a list of them"));
        } else if (isSecure && settings.flag("starttls")) {
            found.add(Finding.invalid("starttls", "starttls requires ldap:// URLs; ldaps:// already uses TLS"));
        } else if (!isSecure
                && !settings.flag("starttls")
                && !settings.text("tls.ca").isBlank()) {
            found.add(Finding.invalid("tls.ca", "tls.ca requires ldaps:// URLs or starttls = true"));
        }
    }

    private static boolean isValid(String url) {
        try {
            return url.matches("(?i)ldaps?://[^/@?,\\s]+/?") && new LDAPURL(url).hostProvided();
        } catch (LDAPException e) {
            return false;
        }
    }
}
