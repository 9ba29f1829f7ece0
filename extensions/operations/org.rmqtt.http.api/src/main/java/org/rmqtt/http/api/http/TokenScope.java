package org.rmqtt.http.api.http;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.rmqtt.api.config.ConfigScope;

/** The hashes of the API's tokens as a part of the cluster configuration. A revocation is never rolled back. */
public final class TokenScope implements ConfigScope {
    public static final String NAME = "tokens";

    private static final int HASH_CHARS = 8;

    private final Tokens tokens;
    private final LongSupplier version;
    private List<Tokens.Token> named;
    private Map<String, String> values = Map.of();

    /** The main token of a failed write. Its retry must not undo a later one, from an edit or from another node's log. */
    private String unsavedMain = "";

    /** {@code version} gives the version of this scope in the node's log. */
    public TokenScope(Tokens tokens, LongSupplier version) {
        this.tokens = tokens;
        this.version = version;
    }

    /** The change that sets the main token. */
    public static Map<String, String> ofMain(String secret) {
        return Map.of(Tokens.MAIN, Tokens.hash(secret));
    }

    /** The same, and it revokes the token of this node's configuration. */
    public static Map<String, String> replaceMain(Tokens tokens, String secret) {
        Map<String, String> changes = of(tokens.revocationOfConfigured(secret));
        changes.putAll(ofMain(secret));
        return changes;
    }

    /** The keys and values of named tokens. A name can be used again after a revocation, so it is not unique. */
    public static Map<String, String> of(List<Tokens.Token> named) {
        Map<String, String> values = new HashMap<>();
        named.forEach(token ->
                values.put(token.name() + "#" + token.hash().substring(0, HASH_CHARS), Json.GSON.toJson(token)));
        return values;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public synchronized Map<String, String> values() {
        if (named != tokens.all() || !tokens.main().equals(values.get(Tokens.MAIN))) {
            named = tokens.all();
            Map<String, String> all = of(named);
            all.put(Tokens.MAIN, tokens.main());
            values = Map.copyOf(all);
        }
        return values;
    }

    @Override
    public void apply(Map<String, String> changes) {
        tokens.learn(named(changes));
        String main = changes.get(Tokens.MAIN);
        if (main != null && !main.equals(unsavedMain)) {
            tokens.applyCommittedMain(new Tokens.CommittedMain(version.getAsLong(), main));
            unsavedMain = main;
        }
        tokens.file().save();
        unsavedMain = "";
    }

    /** The named tokens among the values of the scope. */
    public static List<Tokens.Token> named(Map<String, String> values) {
        return values.entrySet().stream()
                .filter(each -> !each.getKey().equals(Tokens.MAIN))
                .map(each -> parse(each.getValue()))
                .toList();
    }

    private static Tokens.Token parse(String value) {
        return Json.GSON.fromJson(value, Tokens.Token.class);
    }

    @Override
    public String shown(String key, String value) {
        if (key.equals(Tokens.MAIN)) {
            return "***";
        }
        Tokens.Token token = parse(value);
        return token.revoked() == 0 ? token.scope().word() : "revoked";
    }

    @Override
    public boolean isReversible() {
        return false;
    }
}
