package org.rmqtt.http.api.login;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.ApiGate;
import org.rmqtt.http.api.http.ApiServlet;
import org.rmqtt.http.api.http.Audit;
import org.rmqtt.http.api.http.Body;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;

/** The routes that sign in and out. They need no authentication, and their queries are never logged, because one carries a code. */
public final class LoginServlet extends HttpServlet {
    /** The prefix of all routes. */
    public static final String PATH = "/login";

    private static final long serialVersionUID = 1L;
    private static final int MAX_BODY_BYTES = 4096;
    private static final Duration DEVICE_LIFETIME = Duration.ofDays(365);
    private static final String SET_COOKIE = "Set-Cookie";
    private static final Reply OK = Reply.text("ok");
    private static final String FAILURE_PAGE = """
            <!doctype html>
            <html lang="en"><meta name="viewport" content="width=device-width, initial-scale=1"><title>RMQTT</title>
            <link rel="stylesheet" href="../dashboard/style.css">
            <div id="rmqtt"><main><h1>Sign-in failed</h1><p class="notice bad">%s</p><a href="../dashboard/">Back to the dashboard</a></main></div>
            """;

    private final transient LoginService service;
    private final transient SignInLinks links;
    private final transient SingleSignOn singleSignOn;
    private final transient Supplier<Duration> lifetime;
    private final transient Audit audit;

    public LoginServlet(LoginService service, SignInLinks links, Supplier<Duration> lifetime, Audit audit) {
        this.service = service;
        this.links = links;
        this.lifetime = lifetime;
        this.audit = audit;
        singleSignOn = new SingleSignOn(service);
    }

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response) throws IOException {
        String route = request.getMethod() + " " + request.getRequestURI();
        response.setHeader("Referrer-Policy", "no-referrer");
        response.setHeader("Content-Security-Policy", "default-src 'none'; style-src 'self'; frame-ancestors 'none'");
        Reply reply;
        try {
            ApiGate.refuseCrossOrigin(request);
            reply = answer(route, request, response);
        } catch (ApiException e) {
            String why = String.valueOf(e.getMessage());
            audit.refused(Audit.printable(route) + " from " + request.getRemoteAddr() + ": " + e.status() + ", "
                    + why.replaceAll("\\p{Cntrl}", "?"));
            reply = request.getRequestURI().equals(SingleSignOn.CALLBACK)
                    ? new Reply(
                            e.status(),
                            "text/html",
                            FAILURE_PAGE.formatted(why.replace("&", "&amp;").replace("<", "&lt;")))
                    : ApiServlet.error(e.status(), why);
        }
        ApiServlet.write(reply, response);
    }

    private Reply answer(String route, HttpServletRequest request, HttpServletResponse response) throws IOException {
        return switch (route) {
            case "GET " + PATH ->
                Reply.json(Json.of(
                        "accounts",
                        service.hasAccounts(),
                        "sso",
                        service.provider().isPresent()));
            case "POST " + PATH -> signIn(request, response);
            case "POST " + PATH + "/link" -> signInByLink(request, response);
            case "DELETE " + PATH -> {
                service.signOut(request.getRemoteAddr(), request::getHeader);
                response.addHeader(SET_COOKIE, Cookies.LOGIN.header("", Duration.ZERO, isSecure(request)));
                yield OK;
            }
            case "POST " + PATH + "/sso" ->
                Reply.json(Json.of(
                        "url",
                        singleSignOn
                                .begin(request, body(request).text("prefix", ""), response)
                                .toString()));
            case "GET " + SingleSignOn.CALLBACK -> {
                singleSignOn.finish(request, response, lifetime.get());
                response.setHeader("Location", "../dashboard/");
                yield new Reply(303, "text/plain", "");
            }
            default -> throw ApiException.missing("unknown route " + Audit.printable(route));
        };
    }

    private static Body body(HttpServletRequest request) throws IOException {
        return new Body("", Objects.requireNonNullElseGet(ApiServlet.body(request, MAX_BODY_BYTES), Json::of));
    }

    private Reply signIn(HttpServletRequest request, HttpServletResponse response) throws IOException {
        Body body = body(request);
        body.only(List.of("name", "password", "new_password"));
        String address = request.getRemoteAddr();
        Account verified =
                service.account(body.required("name"), body.secret("password").orElse(""), address, request::getHeader);
        Account account = body.secret("new_password")
                .map(password -> service.changePassword(verified, password, address))
                .orElse(verified);
        Duration duration = lifetime.get();
        boolean isSecure = isSecure(request);
        response.addHeader(
                SET_COOKIE, Cookies.LOGIN.header(service.signIn(account, duration, address), duration, isSecure));
        response.addHeader(SET_COOKIE, Cookies.DEVICE.header(Passwords.device(account), DEVICE_LIFETIME, isSecure));
        return OK;
    }

    private Reply signInByLink(HttpServletRequest request, HttpServletResponse response) throws IOException {
        Body body = body(request);
        body.only(List.of("code"));
        if (!links.redeem(body.secret("code").orElse(""))) {
            throw new ApiException(401, "the sign-in link has expired or was already used; run rmqttd dashboard");
        }
        Duration duration = lifetime.get();
        String secret = service.signInByLink(duration, request.getRemoteAddr());
        response.addHeader(SET_COOKIE, Cookies.LOGIN.header(secret, duration, isSecure(request)));
        return OK;
    }

    /** Only the browser knows whether it uses HTTPS, because a balancer may terminate TLS. */
    private static boolean isSecure(HttpServletRequest request) {
        String origin = request.getHeader("Origin");
        return origin == null ? request.isSecure() : origin.startsWith("https:");
    }
}
