package org.rmqtt.tenants;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/** Reads the subjects of certificates. */
final class Subjects {
    private Subjects() {}

    /** All values of a field in an RFC 2253 name. A value that is not a string is empty, which is no tenant's name. */
    static List<String> values(String subject, String field) {
        List<String> values = new ArrayList<>();
        try {
            for (Rdn rdn : new LdapName(subject).getRdns()) {
                Attribute attribute = rdn.toAttributes().get(field);
                if (attribute != null) {
                    Collections.list(attribute.getAll())
                            .forEach(value -> values.add(value instanceof String text ? text : ""));
                }
            }
        } catch (NamingException e) {
            return List.of("");
        }
        return values;
    }
}
