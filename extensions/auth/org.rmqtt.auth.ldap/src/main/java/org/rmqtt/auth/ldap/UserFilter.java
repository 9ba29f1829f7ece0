package org.rmqtt.auth.ldap;

import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPException;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.support.Template;

/** The setting {@code filter}. The values of its placeholders are escaped, so they never become filter syntax. Immutable. */
final class UserFilter {
    private final Template template;

    /** Parses the setting; an {@link IllegalArgumentException} says what is wrong with it. */
    UserFilter(String text) {
        try {
            template = Template.parse(text.isBlank() ? "(objectClass=*)" : text, Template.Place.LOGIN);
            Filter.create(template.fill(_ -> "x"));
        } catch (LDAPException | IllegalArgumentException e) {
            throw new IllegalArgumentException("filter is not valid: " + e.getMessage(), e);
        }
    }

    /** The filter for a client; null if a value is missing or empty, so that no entry matches even under a negation. */
    @Nullable
    Filter of(ClientInfo client) throws LDAPException {
        String text = template.fill(placeholder -> {
            String value = Template.valueOf(placeholder, client);
            return value == null || value.isEmpty() ? null : Filter.encodeValue(value);
        });
        return text == null ? null : Filter.create(text);
    }
}
