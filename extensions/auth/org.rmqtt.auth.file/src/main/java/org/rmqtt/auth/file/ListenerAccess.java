package org.rmqtt.auth.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.Inet4Address;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.security.auth.x500.X500Principal;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.connection.ClientCertificate;
import org.rmqtt.api.connection.ConnectionPolicy.CertificateName;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.support.hash.HashKind;

/** One {@code [[listeners]]} table, which gives its listeners the access control of a Mosquitto listener. Thread-safe. */
final class ListenerAccess {
    private static final PasswordFile.User LOCKED = new PasswordFile.User("", null);

    /** OpenSSL's names for the attributes that RFC 2253 does not name in the same way. */
    private static final Map<String, String> ATTRIBUTES = Map.of(
            "1.2.840.113549.1.9.1", "emailAddress",
            "2.5.4.4", "SN",
            "2.5.4.5", "serialNumber",
            "2.5.4.9", "street",
            "2.5.4.12", "title",
            "2.5.4.13", "description",
            "2.5.4.17", "postalCode",
            "2.5.4.41", "name",
            "2.5.4.42", "GN",
            "2.5.4.46", "dnQualifier");

    private final Table settings;
    private final String mountPoint;
    private final long maxPayloadBytes;
    private final boolean usesMainPasswords;
    private final @Nullable LoadedFile<Map<String, PasswordFile.User>> passwords;
    private final @Nullable LoadedFile<DynamicSecurity> dynamic;
    private final TopicAccess topics;

    /**
     * Reads the files of a table.
     *
     * @param mainPasswords the top-level password file, whose users the API can change
     */
    ListenerAccess(Table settings, Function<String, Path> paths, AccessFiles files, Path mainPasswords) {
        this.settings = settings;
        mountPoint = settings.text("mount_point");
        maxPayloadBytes = settings.size("max_payload_size");
        Function<String, Optional<Path>> file = key ->
                Optional.of(settings.text(key)).filter(name -> !name.isEmpty()).map(paths);
        Optional<Path> passwordFile = file.apply("password_file");
        usesMainPasswords = passwordFile.filter(mainPasswords::equals).isPresent();
        passwords =
                usesMainPasswords ? null : passwordFile.map(files::passwords).orElse(null);
        dynamic =
                file.apply("dynamic_security_file").map(files::dynamicSecurity).orElse(null);
        topics = new TopicAccess(file.apply("acl_file").map(files::acl).orElse(null), dynamic);
    }

    String mountPoint() {
        return mountPoint;
    }

    /** 0 for no limit. */
    long maxPayloadBytes() {
        return maxPayloadBytes;
    }

    private static CertificateName certificateName(ClientInfo client) {
        return client.connection().policy().access().certificateName();
    }

    /** The client with the user name that the files have: Mosquitto writes a subject as OpenSSL's RFC 2253 format. */
    private ClientInfo named(ClientInfo client) {
        if (!hasUsers() && !client.isUsernameVerified() && client.claimsName()) {
            // without users, Mosquitto applies the ACL file to whatever name a client sends
            return client.with(new AuthDecision.Allow(client.superuser(), client.grant()));
        }
        ClientCertificate certificate = client.connection().certificate();
        if (certificateName(client) != CertificateName.SUBJECT_DN || certificate == null || client.username() == null) {
            return client;
        }
        String subject = new X500Principal(certificate.subjectDn())
                .getName(X500Principal.RFC2253, ATTRIBUTES)
                .replaceAll("(\\\\[^=#]|=\\\\#)|\\\\([=#])", "$1$2");
        StringBuilder name = new StringBuilder();
        for (byte each : subject.getBytes(UTF_8)) {
            name.append(each < 0 ? String.format(Locale.ROOT, "\\%02X", each) : Character.toString(each));
        }
        return new ClientInfo(client.clientId(), name.toString(), client.version(), false, client.connection());
    }

    Optional<String> clientId(ClientInfo client, boolean isAssigned) {
        if ((isAssigned && !settings.flag("allow_zero_length_clientid"))
                || !client.clientId().startsWith(settings.text("clientid_prefix"))) {
            return Optional.empty();
        }
        return Optional.ofNullable(
                settings.flag("use_username_as_clientid") ? named(client).username() : client.clientId());
    }

    /** The decision if it does not depend on a password. */
    Optional<AuthDecision> decideWithoutPassword(ClientInfo client) {
        String family = settings.text("socket_domain");
        if (!family.equals("any") && family.equals("ipv4") != client.address() instanceof Inet4Address) {
            return deny("the listener accepts only " + family);
        }
        // the broker does not ask for the client id while this plug-in is being updated
        if (settings.flag("use_username_as_clientid")
                ? !client.clientId().equals(named(client).username())
                : !client.clientId().startsWith(settings.text("clientid_prefix"))) {
            return deny("the listener does not accept this client id");
        }
        if (certificateName(client) != CertificateName.NONE) {
            return client.username() == null
                    ? deny("a client certificate with a name is required")
                    : Optional.of(AuthDecision.ALLOW);
        }
        return hasUsers() && client.username() != null ? Optional.empty() : Optional.of(AuthDecision.UNKNOWN);
    }

    private boolean hasUsers() {
        return usesMainPasswords || passwords != null || dynamic != null;
    }

    private static Optional<AuthDecision> deny(String reason) {
        return Optional.of(new AuthDecision.Deny(ReasonCode.NOT_AUTHORIZED, reason));
    }

    /** The user whose password the client must know. */
    Optional<PasswordFile.User> user(ClientInfo client, Map<String, PasswordFile.User> mainUsers) {
        DynamicSecurity.Account account =
                dynamic == null ? null : dynamic.content().accounts().get(client.username());
        if (account != null
                && (account.isDisabled()
                        || (account.clientId() != null && !client.clientId().equals(account.clientId())))) {
            return Optional.of(LOCKED);
        }
        String hash = account == null ? null : account.hash();
        if (hash != null) {
            return Optional.of(new PasswordFile.User(hash, HashKind.of(hash)));
        }
        if (passwords != null) {
            return Optional.ofNullable(passwords.content().get(client.username()));
        }
        return usesMainPasswords ? Optional.ofNullable(mainUsers.get(client.username())) : Optional.empty();
    }

    Verdict authorize(ClientInfo client, Authorizer.Action action, String topic, boolean retain) {
        if (!topic.startsWith(mountPoint)) {
            return TopicAccess.verdict(false, "the topic is outside the listener's mount point");
        }
        if (action == Authorizer.Action.SUBSCRIBE) {
            return topics.hasRules()
                    ? TopicAccess.verdict(topics.maySubscribe(named(client), topic), "the listener's access files")
                    : new Verdict.Abstain(Verdict.UNTIL_CHANGE);
        }
        return retain && !settings.flag("retain_available")
                ? new Verdict.Known(false, "retained messages are disabled", true, Verdict.UNTIL_CHANGE)
                : topics.publish(named(client), topic);
    }

    Authorizer.Stance stance(Authorizer.Action action) {
        if (action == Authorizer.Action.PUBLISH || !mountPoint.isEmpty() || topics.checksSubscriptions()) {
            return Authorizer.Stance.DECIDES;
        }
        return topics.hasRules() ? Authorizer.Stance.ALLOWS : Authorizer.Stance.ABSTAINS;
    }

    boolean acceptsFilter(ClientInfo client, String filter, boolean isUnsubscribe) {
        return !topics.checksSubscriptions() || topics.acceptsFilter(named(client), filter, isUnsubscribe);
    }

    /** Null for all topics. */
    @Nullable
    Predicate<String> readable(ClientInfo client) {
        if (mountPoint.isEmpty()) {
            return topics.hasRules() ? topics.readable(named(client)) : null;
        }
        return topics.readable(named(client))
                .and(topic -> topic.startsWith(mountPoint) && topic.length() > mountPoint.length());
    }
}
