package org.rmqtt.core.client;

import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.overload.PendingResult;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Gatekeeper;
import org.rmqtt.core.plugin.Guarded;
import org.rmqtt.core.plugin.HookResults;
import org.rmqtt.core.plugin.Hooks;

/** Asks the authenticators one after the other. Confined to the connection's loop. */
final class AuthenticationChain {
    private static final AuthDecision NOBODY_KNOWS =
            new AuthDecision.Deny(ReasonCode.NOT_AUTHORIZED, "no authenticator recognizes these credentials");

    private static final AuthDecision UNVERIFIED = new AuthDecision.Allow(false).withUnverifiedUsername();

    private static final Optional<AuthDecision.Deny> UNAVAILABLE =
            Optional.of((AuthDecision.Deny) AuthDecision.UNAVAILABLE);

    private final Hooks hooks;
    private final ClientInfo client;
    private final int version;
    private final Guarded<Authenticator>[] authenticators;
    private int next;
    private Outcome otherwise;

    /**
     * What has come of it.
     *
     * @param decision Allow or Deny
     * @param by the bundle that has decided; null if the listener has
     * @param version the {@linkplain #version(Hooks) version} of the plug-ins when they were asked
     * @param isFallback whether the decision holds only because no authenticator knows the client
     */
    record Outcome(AuthDecision decision, String by, int version, boolean isFallback) {
        Outcome(AuthDecision decision, String by, int version) {
            this(decision, by, version, false);
        }
    }

    AuthenticationChain(Hooks hooks, ClientInfo client) {
        this.hooks = hooks;
        this.client = client;
        this.version = version(hooks);
        this.authenticators = hooks.authenticators().all();
    }

    /** Changes whenever a connected client may have to be disconnected. */
    static int version(Hooks hooks) {
        return hooks.authenticators().version() + hooks.authorizers().version();
    }

    /** The client id that the authenticators give a client; empty if one of them refuses it. */
    static Optional<String> clientId(Hooks hooks, ClientInfo client, boolean isAssigned) {
        Optional<String> id = Optional.of(client.clientId());
        for (Guarded<Authenticator> each : hooks.authenticators().all()) {
            id = id.flatMap(before -> each.call(
                    asked -> asked.clientId(client.withClientId(before), isAssigned)
                            .map(HookResults::clientId),
                    Optional.<String>empty()));
        }
        return id.filter(given -> !given.isEmpty());
    }

    /** Whether an authenticator makes an exception to [MQTT3-3.1.2-22]. */
    static boolean acceptsPasswordWithoutUsername(Hooks hooks) {
        return Arrays.stream(hooks.authenticators().all())
                .anyMatch(each -> each.call(Authenticator::acceptsPasswordWithoutUsername, false));
    }

    /** Why a gatekeeper keeps a client out, or null. */
    static Refusal barred(Hooks hooks, ClientInfo client) {
        if (!LinkIds.isLink(client.clientId())) {
            return barred(hooks, client, Gatekeeper::bars);
        }
        Refusal barred = linkBarred(hooks, client);
        return barred != null
                ? barred
                : hooks.linkRefusal(client).map(Refusal::of).orElse(null);
    }

    /** The same without automatic bans, for a link. */
    static Refusal linkBarred(Hooks hooks, ClientInfo client) {
        return barred(hooks, client, Gatekeeper::barsLink);
    }

    /** The same for the first check of a CONNECT. */
    static Refusal attemptBarred(Hooks hooks, ClientInfo client) {
        return barred(hooks, client, Gatekeeper::barsAttempt);
    }

    private static Refusal barred(
            Hooks hooks, ClientInfo client, BiFunction<Gatekeeper, ClientInfo, Optional<AuthDecision.Deny>> check) {
        if (client.connection().isInner()) {
            return null;
        }
        for (Guarded<Gatekeeper> each : hooks.gatekeepers().all()) {
            Optional<AuthDecision.Deny> deny =
                    each.call(gatekeeper -> check.apply(gatekeeper, client).map(HookResults::decision), UNAVAILABLE);
            if (deny.isPresent()) {
                return Refusal.of(deny.get());
            }
        }
        return null;
    }

    /** The CONNECT that waits for the chain. */
    interface Caller {
        /** An authenticator is working on this result. */
        void awaits(PendingResult<?> result);

        /** The authenticator has dropped its work, because the client has left. No outcome follows. */
        void onDropped();
    }

    /** Asks about a CONNECT; the outcome comes at once or later, on the loop. */
    void authenticate(byte[] password, SessionLoop loop, Caller caller, Consumer<Outcome> then) {
        if (next == authenticators.length) {
            then.accept(nobodyKnows());
            return;
        }
        Guarded<Authenticator> asked = authenticators[next++];
        CompletionStage<AuthDecision> stage = asked.call(
                authenticator -> ask(authenticator, password),
                CompletableFuture.completedFuture(AuthDecision.UNAVAILABLE));
        if (stage instanceof PendingResult<?> result) {
            caller.awaits(result);
        }
        PluginAnswers.orNow(
                loop,
                asked.await(stage, asked.deadline(), HookResults::decision, AuthDecision.UNAVAILABLE),
                decision -> {
                    if (PendingResult.wasDropped(stage)) {
                        caller.onDropped();
                        return;
                    }
                    Outcome outcome = take(decision, asked.name());
                    if (outcome != null) {
                        then.accept(outcome);
                    } else if (authenticators == hooks.authenticators().all()) {
                        authenticate(password, loop, caller, then);
                    } else {
                        new AuthenticationChain(hooks, client).authenticate(password, loop, caller, then);
                    }
                });
    }

    private CompletionStage<AuthDecision> ask(Authenticator authenticator, byte[] password) {
        return isAsked(authenticator)
                ? authenticator.authenticate(client, password)
                : CompletableFuture.completedFuture(AuthDecision.UNKNOWN);
    }

    /** Asks about a connected client. It stays what it is if who has let it in is not there. One that fails changes nothing. */
    Outcome review(String letInBy) {
        Outcome same = new Outcome(client.admission(), letInBy, version);
        if (letInBy != null
                && Arrays.stream(authenticators).noneMatch(each -> each.name().equals(letInBy))) {
            return same;
        }
        for (Guarded<Authenticator> each : authenticators) {
            boolean letIn = each.name().equals(letInBy);
            AuthDecision decision = each.call(
                    authenticator -> isAsked(authenticator)
                            ? HookResults.decision(authenticator.review(client, letIn))
                            : AuthDecision.UNKNOWN,
                    letIn ? same.decision() : AuthDecision.UNKNOWN);
            Outcome outcome = take(decision, each.name());
            if (outcome != null) {
                return outcome;
            }
        }
        return nobodyKnows();
    }

    /** RMQTT's rule: a client without a user name is not asked about where anonymous clients are allowed. */
    private boolean isAsked(Authenticator authenticator) {
        return client.username() != null || !allowsAnonymous() || authenticator.looksAtAnonymous();
    }

    private boolean allowsAnonymous() {
        return client.connection().policy().access().allowAnonymous();
    }

    /** Null if the next one is to be asked. */
    private Outcome take(AuthDecision decision, String by) {
        if (!(decision instanceof AuthDecision.Unknown unknown)) {
            return new Outcome(decision, by, version);
        }
        boolean counts = unknown.otherwise() instanceof AuthDecision.Deny
                || unknown.otherwise() instanceof AuthDecision.Allow
                        && authenticators.length == 1
                        && !hooks.hasEnhanced();
        if (otherwise == null && counts) {
            otherwise = new Outcome(unknown.otherwise(), by, version, true);
        }
        return null;
    }

    private Outcome nobodyKnows() {
        if (otherwise != null) {
            return otherwise;
        }
        AuthDecision anonymous = client.claimsName() ? UNVERIFIED : AuthDecision.ALLOW;
        return new Outcome(allowsAnonymous() ? anonymous : NOBODY_KNOWS, null, version, true);
    }
}
