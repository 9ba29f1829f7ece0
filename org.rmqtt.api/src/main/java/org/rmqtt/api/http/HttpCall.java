package org.rmqtt.api.http;

import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * One request on its way to an address of its host. The JDK's client knows only the first address of a name, so a request for
 * another one goes through {@link AddressedRequests}. It is sent again only if its connect has failed. Thread-safe.
 *
 * @param result completing or cancelling it aborts the exchange
 */
record HttpCall<T>(
        HttpClient client,
        HttpResponse.BodyHandler<T> body,
        Duration connectTimeout,
        Resolver resolver,
        CompletableFuture<HttpResponse<T>> result) {
    private static final Pattern IP_LITERAL = Pattern.compile("\\[.*|[\\d.]+");
    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);
    private static final int MAX_REDIRECTS = 5;

    /** See {@link HostConnector#addresses}. */
    interface Resolver {
        List<InetSocketAddress> addresses(String host, int port) throws UnknownHostException;
    }

    /** The request, or a redirect of it. */
    private record Hop(HttpRequest request, int redirects, boolean isRetry) {
        String host() {
            return request.uri().getHost();
        }

        int port() {
            int port = request.uri().getPort();
            return port >= 0 ? port : isSecure(request.uri()) ? 443 : 80;
        }

        boolean hasAlias() {
            return !HostAlias.reveal(host()).equals(host());
        }
    }

    void start(HttpRequest request) {
        start(new Hop(request, 0, false));
    }

    private void start(Hop hop) {
        if (!hop.hasAlias()
                && (IP_LITERAL.matcher(hop.host()).matches()
                        || proxy(hop).isPresent()
                        || !AddressedRequests.isSupported())) {
            sendByName(hop, result::completeExceptionally);
            return;
        }
        // the lookup blocks; the JDK runs its own on the same executor
        watch(CompletableFuture.runAsync(
                () -> resolve(hop), client.executor().orElse(task -> new Thread(task, "rmqtt-lookup").start())));
    }

    /** Empty unless the request goes through a proxy, which chooses the address itself. */
    private Optional<ProxySelector> proxy(Hop hop) {
        return client.proxy()
                .or(() -> Optional.ofNullable(ProxySelector.getDefault()))
                .filter(selector -> selector.select(hop.request.uri()).stream()
                        .limit(1)
                        .anyMatch(proxy -> proxy.type() == Proxy.Type.HTTP));
    }

    private void resolve(Hop hop) {
        List<InetSocketAddress> addresses;
        try {
            addresses = resolver.addresses(hop.host(), hop.port());
        } catch (UnknownHostException e) {
            // as the JDK reports it
            result.completeExceptionally(hop.hasAlias() ? e : new ConnectException().initCause(e));
            return;
        }
        if (addresses.size() == 1) {
            send(hop, addresses.get(0), true, result::completeExceptionally);
            return;
        }
        PreferredAddress preferred = PreferredAddress.of(hop.host(), hop.port());
        watch(preferred.choose(addresses, connectTimeout).thenAccept(address -> {
            send(hop, address, address.equals(addresses.get(0)), failure -> {
                boolean isUnsent =
                        failure instanceof ConnectException || failure instanceof HttpConnectTimeoutException;
                if (!result.isCancelled()) {
                    preferred.failed(address);
                }
                if (isUnsent && !hop.isRetry && !result.isDone()) {
                    start(new Hop(hop.request, hop.redirects, true));
                } else {
                    result.completeExceptionally(failure);
                }
            });
        }));
    }

    private void send(Hop hop, InetSocketAddress address, boolean isFirst, Consumer<Throwable> onFailure) {
        if (result.isDone()) {
            return;
        }
        if (isFirst && !hop.hasAlias()) {
            sendByName(hop, onFailure);
            return;
        }
        ProxySelector proxy = proxy(hop).orElse(HttpClient.Builder.NO_PROXY);
        await(
                AddressedRequests.send(client, hop.request, address.getAddress(), proxy, body),
                response -> redirect(hop, response)
                        .ifPresentOrElse(
                                this::start,
                                () -> result.complete(new AddressedRequests.NamedResponse<>(hop.request, response))),
                onFailure);
    }

    private void sendByName(Hop hop, Consumer<Throwable> onFailure) {
        await(client.sendAsync(hop.request, body), result::complete, onFailure);
    }

    /** Follows the redirect of a download as the client would, but without the headers, which may be credentials. */
    private Optional<Hop> redirect(Hop hop, HttpResponse<T> response) {
        if (client.followRedirects() == HttpClient.Redirect.NEVER
                || !REDIRECTS.contains(response.statusCode())
                || !hop.request.method().matches("GET|HEAD")
                || hop.redirects >= MAX_REDIRECTS) {
            return Optional.empty();
        }
        URI url = hop.request.uri();
        return response.headers()
                .firstValue("Location")
                .map(url::resolve)
                .filter(target -> isSecure(target) || !isSecure(url))
                .map(target -> HttpRequest.newBuilder(hop.request, (header, value) -> false)
                        .uri(target)
                        .build())
                .map(request -> new Hop(request, hop.redirects + 1, false));
    }

    private static boolean isSecure(URI url) {
        return "https".equalsIgnoreCase(url.getScheme());
    }

    /** Only the future of the exchange itself, not one that depends on it, aborts the exchange when it is cancelled. */
    private void await(
            CompletableFuture<HttpResponse<T>> exchange,
            Consumer<HttpResponse<T>> onResponse,
            Consumer<Throwable> onFailure) {
        watch(exchange.handle((response, failure) -> {
            if (failure == null) {
                onResponse.accept(response);
            } else {
                onFailure.accept(plain(failure));
            }
            return response;
        }));
        var unused = result.whenComplete((response, failure) -> exchange.cancel(true));
    }

    private void watch(CompletableFuture<?> step) {
        var unused = step.whenComplete((value, failure) -> {
            if (failure != null) {
                result.completeExceptionally(plain(failure));
            }
        });
    }

    private static Throwable plain(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
