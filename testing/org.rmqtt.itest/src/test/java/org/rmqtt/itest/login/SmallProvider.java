package org.rmqtt.itest.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.Signature;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** An OpenID Connect provider with one user. It checks the client's secret, the redirect URI and PKCE, and accepts each code once. */
public final class SmallProvider implements AutoCloseable {
    static final String SECRET = "confidential +/:% secret";

    private static final Gson GSON = new Gson();

    /** Changes a document before it is sent: {@code discovery}, {@code header}, {@code claims} or {@code userinfo}. */
    volatile BiConsumer<String, Map<String, Object>> edit = (document, fields) -> {};

    volatile boolean wantsPost;
    volatile boolean forges;
    /** Requests wait for it. */
    volatile CompletableFuture<?> resumed = CompletableFuture.completedFuture(null);

    final AtomicInteger waiting = new AtomicInteger();

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, Map<String, String>> grants = new ConcurrentHashMap<>();
    private final KeyPair key;
    private final HttpServer server;
    private final String url;

    /** On plain HTTP, at another site than 127.0.0.1. */
    public SmallProvider() throws IOException, GeneralSecurityException {
        this(HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0), "http");
    }

    SmallProvider(HttpServer server, String scheme) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        key = generator.generateKeyPair();
        this.server = server;
        url = scheme + "://localhost:" + server.getAddress().getPort();
        server.setExecutor(threads);
        server.createContext("/", exchange -> {
            waiting.incrementAndGet();
            resumed.join();
            waiting.decrementAndGet();
            try (exchange) {
                answer(exchange);
            } catch (GeneralSecurityException e) {
                throw new IOException(e);
            }
        });
        server.start();
    }

    /** The keys of {@code rmqtt-oidc}. The issuer lacks the slash that the provider's own has. */
    public Map<String, Object> settings() {
        return Map.of(
                "issuer",
                url,
                "client_id",
                "broker",
                "client_secret",
                SECRET,
                "groups.read",
                List.of("support"),
                "groups.administer",
                List.of("platform"));
    }

    /** Signs the user in, and returns the URL of the callback. */
    String authorize(URI request) {
        Map<String, String> query = form(request.getRawQuery());
        String code = "confidential-" + UUID.randomUUID();
        grants.put(code, query);
        return query.get("redirect_uri") + "?code=" + code + "&state=" + query.get("state");
    }

    private void answer(HttpExchange exchange) throws IOException, GeneralSecurityException {
        switch (exchange.getRequestURI().getPath()) {
            case "/.well-known/openid-configuration" ->
                send(
                        exchange,
                        200,
                        "application/json",
                        document(
                                "discovery",
                                Map.of(
                                        "issuer", url + "/",
                                        "authorization_endpoint", url + "/authorize",
                                        "token_endpoint", url + "/token",
                                        "userinfo_endpoint", url + "/userinfo",
                                        "jwks_uri", url + "/keys",
                                        "subject_types_supported", List.of("public"))));
            case "/authorize" ->
                send(exchange, 200, "text/html", "<a href='" + authorize(exchange.getRequestURI()) + "'>Continue</a>");
            case "/keys" -> {
                // the encoding ends with both coordinates
                byte[] point = key.getPublic().getEncoded();
                String x = base64(Arrays.copyOfRange(point, point.length - 64, point.length - 32));
                String y = base64(Arrays.copyOfRange(point, point.length - 32, point.length));
                Map<String, String> jwk = Map.of("kty", "EC", "crv", "P-256", "x", x, "y", y);
                send(
                        exchange,
                        200,
                        "application/jwk-set+json; charset=utf-8",
                        GSON.toJson(Map.of("keys", List.of(jwk))));
            }
            case "/userinfo" -> send(exchange, 200, "application/json", document("userinfo", Map.of("sub", "7")));
            case "/token" -> redeem(exchange);
            default -> send(exchange, 404, "text/plain", "not found");
        }
    }

    private void redeem(HttpExchange exchange) throws IOException, GeneralSecurityException {
        Map<String, String> form = form(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
        String basic = Objects.toString(exchange.getRequestHeaders().getFirst("Authorization"), "Basic ");
        String client = wantsPost
                ? form.get("client_id") + ":" + form.get("client_secret")
                : URLDecoder.decode(new String(Base64.getDecoder().decode(basic.substring(6)), UTF_8), UTF_8);
        Map<String, String> grant = grants.remove(form.get("code"));
        byte[] challenge = MessageDigest.getInstance("SHA-256")
                .digest(form.getOrDefault("code_verifier", "").getBytes(UTF_8));
        if (!client.equals("broker:" + SECRET)) {
            send(exchange, 401, "application/json", GSON.toJson(Map.of("error", "invalid_client")));
        } else if (grant == null
                || !base64(challenge).equals(grant.get("code_challenge"))
                || !Objects.equals(form.get("redirect_uri"), grant.get("redirect_uri"))) {
            Map<String, String> error =
                    Map.of("error", "invalid_grant", "error_description", "bad " + form.get("code"));
            send(exchange, 400, "application/json", GSON.toJson(error));
        } else {
            String token = idToken(grant.getOrDefault("nonce", ""));
            send(
                    exchange,
                    200,
                    "application/json",
                    GSON.toJson(
                            Map.of("access_token", "confidential-access", "token_type", "Bearer", "id_token", token)));
        }
    }

    private String idToken(String nonce) throws GeneralSecurityException {
        long now = Instant.now().getEpochSecond();
        String header = document("header", Map.of("alg", "ES256"));
        String claims = document(
                "claims",
                Map.of(
                        "iss",
                        url + "/",
                        "sub",
                        "7",
                        "aud",
                        "broker",
                        "iat",
                        now,
                        "exp",
                        now + 300,
                        "nonce",
                        nonce,
                        "preferred_username",
                        "colleague",
                        "groups",
                        List.of("staff", "support")));
        String signed = base64(header.getBytes(UTF_8)) + "." + base64(claims.getBytes(UTF_8));
        Signature signature = Signature.getInstance("SHA256withECDSAinP1363Format");
        signature.initSign(key.getPrivate());
        signature.update((forges ? "other" : signed).getBytes(UTF_8));
        return signed + "." + (header.contains("none") ? "" : base64(signature.sign()));
    }

    private String document(String name, Map<String, ?> fields) {
        Map<String, Object> edited = new HashMap<>(fields);
        edit.accept(name, edited);
        return GSON.toJson(edited);
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static Map<String, String> form(String text) {
        return Arrays.stream(text.split("&"))
                .map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> URLDecoder.decode(pair[1], UTF_8)));
    }

    private static void send(HttpExchange exchange, int status, String type, String body) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.sendResponseHeaders(status, 0);
        exchange.getResponseBody().write(body.getBytes(UTF_8));
    }

    @Override
    public void close() {
        resumed.complete(null);
        server.stop(0);
        threads.shutdownNow();
    }
}
