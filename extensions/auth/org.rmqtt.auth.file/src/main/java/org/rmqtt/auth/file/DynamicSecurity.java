package org.rmqtt.auth.file;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.support.Template;

/**
 * The content of Mosquitto's {@code dynamic-security.json}. Immutable.
 *
 * @param accounts by user name
 * @param anonymous the roles of clients without a user name
 * @param allowedByDefault what is allowed if no ACL matches
 */
record DynamicSecurity(Map<String, Account> accounts, List<Role> anonymous, Set<Access> allowedByDefault) {
    private static final Pattern NAME_LEVELS = Pattern.compile("(?<![^/])%[cu](?![^/])");

    enum Access {
        SEND,
        RECEIVE,
        SUBSCRIBE,
        UNSUBSCRIBE
    }

    /** The roles are in the order of evaluation, and include those of the groups. */
    record Account(
            boolean isDisabled,
            @Nullable String clientId,
            @Nullable String hash,
            List<Role> roles) {}

    /** The ACLs are in the order of evaluation. */
    record Role(boolean allowsWildcards, List<Acl> acls) {}

    record Acl(Access access, boolean isLiteral, String topic, boolean allows) {
        boolean matches(String asked) {
            if (isLiteral) {
                return topic.equals(asked);
            }
            return switch (access) {
                case SEND, RECEIVE -> Topics.matches(topic, asked);
                case SUBSCRIBE, UNSUBSCRIBE -> covers(asked);
            };
        }

        /** Unlike in MQTT, a leading wildcard covers filters that begin with {@code $}. */
        private boolean covers(String filter) {
            String[] wide = topic.split("/", -1);
            String[] narrow = filter.split("/", -1);
            for (int i = 0; i < wide.length; i++) {
                if (wide[i].equals("#")) {
                    return true;
                }
                if (i == narrow.length
                        || narrow[i].equals("#")
                        || !(wide[i].equals("+") || wide[i].equals(narrow[i]))) {
                    return false;
                }
            }
            return wide.length == narrow.length;
        }

        /** Replaces the levels {@code %c} and {@code %u}. A name that is not one plain level is allowed nothing, and denied any level. */
        Optional<Acl> of(ClientInfo client) {
            if (isLiteral || !topic.contains("%")) {
                return Optional.of(this);
            }
            String filled = new Template(topic, NAME_LEVELS).fill(placeholder -> {
                String name =
                        allows ? Template.verifiedValueOf(placeholder, client) : Template.valueOf(placeholder, client);
                if (name == null || (Template.isLevel(name) && !name.startsWith("$"))) {
                    return name;
                }
                return allows ? null : "+";
            });
            return Optional.ofNullable(filled).map(filter -> new Acl(access, false, filter, allows));
        }
    }

    /** What the file says about a request. */
    enum Result {
        ALLOW,
        DENY,
        /** An ACL file decides. Without one, the request is denied. */
        DEFER
    }

    /** The ACLs of one client for one kind of access. */
    record Rules(List<Acl> acls, boolean allowsByDefault) {
        Result decide(String topic) {
            for (Acl acl : acls) {
                if (acl.matches(topic)) {
                    return acl.allows() ? Result.ALLOW : Result.DENY;
                }
            }
            return allowsByDefault && !topic.startsWith("$CONTROL") ? Result.ALLOW : Result.DEFER;
        }
    }

    /** The rules for a request; {@code hasWildcard} says whether it is about a filter with a wildcard. */
    Rules rules(ClientInfo client, Access access, boolean hasWildcard) {
        Account account = client.username() == null ? null : accounts.get(client.username());
        if (client.username() != null && account == null) {
            return new Rules(List.of(), false);
        }
        List<Acl> acls = new ArrayList<>();
        for (Role role : account == null ? anonymous : account.roles()) {
            if (access == Access.SUBSCRIBE && hasWildcard && !role.allowsWildcards()) {
                acls.add(new Acl(access, false, "#", false));
            }
            role.acls().stream()
                    .filter(acl -> acl.access() == access)
                    .forEach(acl -> acl.of(client).ifPresent(acls::add));
        }
        if (account != null && !client.isUsernameVerified()) {
            // a claimed name only restricts the client
            acls.removeIf(Acl::allows);
            return new Rules(acls, false);
        }
        return new Rules(acls, allowedByDefault.contains(access));
    }
}
