package org.rmqtt.auth.ldap;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.Entry;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.RDN;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SearchRequest;
import com.unboundid.ldap.sdk.SearchResultEntry;
import com.unboundid.ldap.sdk.SearchScope;
import com.unboundid.ldap.sdk.SimpleBindRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Grant;

/** Checks a password by a bind, and reads the user's groups and attributes. A user name is only ever a value, never syntax. Immutable. */
final class Directory {
    private static final String MEMBER_OF = "memberOf";
    private static final int MAX_GROUPS = 1000;

    /** Results of a user's bind that do not tell a wrong password from an unknown user. */
    private static final Set<ResultCode> UNKNOWN = Set.of(
            ResultCode.INVALID_CREDENTIALS,
            ResultCode.INVALID_DN_SYNTAX,
            ResultCode.INAPPROPRIATE_AUTHENTICATION,
            ResultCode.NO_SUCH_OBJECT);

    /** Results with which some servers refuse the bind of a locked or disabled account. */
    private static final Set<ResultCode> LOCKED = Set.of(
            ResultCode.CONSTRAINT_VIOLATION, ResultCode.UNWILLING_TO_PERFORM, ResultCode.INSUFFICIENT_ACCESS_RIGHTS);

    private final LdapConfig config;
    private final DN base;
    private final UserFilter restriction;
    private final String[] wanted;

    /** Takes settings that {@link LdapCheck} has accepted. */
    Directory(LdapConfig config) {
        this.config = config;
        try {
            base = new DN(config.base__dn());
        } catch (LDAPException e) {
            throw new IllegalArgumentException("base_dn is not valid: " + e.getMessage(), e);
        }
        restriction = new UserFilter(config.filter());
        wanted = Stream.concat(Stream.of(config.username__attribute(), MEMBER_OF), Arrays.stream(config.attributes()))
                .toArray(String[]::new);
    }

    /** The decision about a client. Neither its user name nor the password may be empty. */
    AuthDecision login(LDAPConnection connection, ClientInfo client, byte[] password) throws LDAPException {
        String username = client.username();
        if (!config.search()) {
            String dn = new DN(new RDN(config.username__attribute(), username), base).toString();
            AuthDecision refusal = bind(connection, dn, password, client);
            if (refusal != null) {
                return refusal;
            }
            Entry user = find(connection, dn, SearchScope.BASE, client);
            return user == null
                    ? AuthDecision.stranger(client)
                    : new AuthDecision.Allow(false, grant(connection, user));
        }
        connection.bind(config.bind__dn(), config.bind__password());
        Entry user = find(connection, base.toString(), SearchScope.SUB, client);
        if (user == null) {
            return AuthDecision.stranger(client);
        }
        // before the user's own bind, which may have fewer rights
        Grant grant = grant(connection, user);
        AuthDecision refusal = bind(connection, user.getDN(), password, client);
        return refusal != null ? refusal : new AuthDecision.Allow(false, grant);
    }

    /** Binds as a user. Returns the refusal, or null if there is none. */
    private static AuthDecision bind(LDAPConnection connection, String dn, byte[] password, ClientInfo client)
            throws LDAPException {
        try {
            connection.bind(new SimpleBindRequest(dn, password));
            return null;
        } catch (LDAPException e) {
            if (UNKNOWN.contains(e.getResultCode())) {
                return AuthDecision.stranger(client);
            } else if (LOCKED.contains(e.getResultCode())) {
                return AuthDecision.BAD_CREDENTIALS;
            }
            throw e;
        }
    }

    /** The one entry with exactly this name: LDAP ignores case and spaces, which rules do not. */
    private Entry find(LDAPConnection connection, String dn, SearchScope scope, ClientInfo client)
            throws LDAPException {
        String username = client.username();
        Filter filter = restriction.of(client);
        if (filter == null) {
            return null;
        }
        SearchRequest request = new SearchRequest(
                dn,
                scope,
                Filter.createANDFilter(Filter.createEqualityFilter(config.username__attribute(), username), filter),
                wanted);
        request.setSizeLimit(2);
        List<SearchResultEntry> found = connection.search(request).getSearchEntries();
        return found.size() == 1
                        && values(found.get(0), config.username__attribute()).contains(username)
                ? found.get(0)
                : null;
    }

    private static List<String> values(Entry entry, String attribute) {
        String[] values = entry.getAttributeValues(attribute);
        return values == null ? List.of() : List.of(values);
    }

    private Grant grant(LDAPConnection connection, Entry user) throws LDAPException {
        Map<String, List<String>> lists = new HashMap<>();
        for (String attribute : config.attributes()) {
            lists.put(attribute, values(user, attribute));
        }
        List<String> groups =
                config.group__base__dn().isBlank() ? values(user, MEMBER_OF) : searchGroups(connection, user);
        List<String> names = new ArrayList<>();
        for (String group : groups) {
            names.add(new DN(group).getRDN().getAttributeValues()[0]);
        }
        lists.put("group_dns", groups);
        lists.put("groups", List.copyOf(names));
        return new Grant(Map.of("dn", user.getDN()), Grant.NEVER, List.of(), lists);
    }

    private List<String> searchGroups(LDAPConnection connection, Entry user) throws LDAPException {
        String attribute = config.group__member__attribute();
        String member = attribute.equalsIgnoreCase("memberUid")
                ? user.getAttributeValue(config.username__attribute())
                : user.getDN();
        SearchRequest request = new SearchRequest(
                config.group__base__dn(),
                SearchScope.SUB,
                Filter.createEqualityFilter(attribute, member),
                SearchRequest.NO_ATTRIBUTES);
        request.setSizeLimit(MAX_GROUPS);
        return connection.search(request).getSearchEntries().stream()
                .map(Entry::getDN)
                .toList();
    }
}
