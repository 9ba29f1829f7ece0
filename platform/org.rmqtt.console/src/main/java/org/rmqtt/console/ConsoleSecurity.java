package org.rmqtt.console;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.felix.webconsole.spi.SecurityProvider;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.AttributeType;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.config.Takes;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.http.RequestOrigin;
import org.rmqtt.api.login.LoginException;
import org.rmqtt.api.login.Logins;
import org.rmqtt.api.login.Operator;
import org.rmqtt.api.operation.AuditLog;
import org.rmqtt.support.login.AdminToken;
import org.rmqtt.support.login.LimitExceededException;
import org.rmqtt.support.login.SignInLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Guards the web console. It admits operators with the scope {@code administer}, and its own user, who does not depend on the HTTP API.
 * That user's password is the node's {@link AdminToken}, unless one is configured. No default credential works.
 */
@Component(
        name = "org.rmqtt.console",
        property = "webconsole.security.provider.id=org.rmqtt.console",
        // the console stays closed while ambiguous paths are not rejected, or saved forms not audited
        reference = {
            @Reference(name = "paths", service = PathFilter.class),
            @Reference(name = "forms", service = ConfigurationForms.class)
        })
@Designate(ocd = ConsoleSecurity.Config.class)
public final class ConsoleSecurity implements SecurityProvider {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleSecurity.class);
    /** The request attribute that names the authenticated user, as the configuration history shows it. */
    static final String AUTHOR = "org.rmqtt.console.author";

    private static final Logger AUDIT = LoggerFactory.getLogger(AuditLog.LOGGER);
    private static final String BASIC = "Basic ";
    private static final int TOO_MANY_REQUESTS = 429;

    /** Access to the console. */
    @ObjectClassDefinition(name = "RMQTT console", description = "Credentials for the web console. All live.")
    @interface Config {
        /** The user. */
        @AttributeDefinition(name = "User name", description = "The user name for the web console.")
        @Takes
        String user() default "admin";

        /** The password. */
        @AttributeDefinition(
                name = "Password",
                type = AttributeType.PASSWORD,
                description =
                        "The password of the web console. If it is empty, the password is the token in the file `admin-token` of the data directory.")
        @Takes
        String password() default "";
    }

    private final Path data;
    private final SignInLimit limit = new SignInLimit(System::nanoTime);
    private volatile String user;
    private volatile String password;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile AuditLog auditLog;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile Logins logins;

    /** Generates the node's token, since the HTTP API may not run. */
    @Activate
    public ConsoleSecurity(BundleContext context, Map<String, Object> properties) {
        data = Host.dataDirectory(context);
        modified(properties);
        try {
            AdminToken.readOrCreate(data);
        } catch (IOException e) {
            LOG.warn("Failed to create {}: {}", data.resolve(AdminToken.FILE), e.toString());
        }
    }

    @Modified
    void modified(Map<String, Object> properties) {
        Config config = new Settings("org.rmqtt.console").as(Config.class, properties);
        user = config.user();
        password = config.password();
    }

    private boolean isPassword(String given) {
        String configured = password;
        try {
            return (configured.isEmpty() ? AdminToken.read(data) : Optional.of(configured))
                    .filter(expected -> MessageDigest.isEqual(
                            given.getBytes(StandardCharsets.UTF_8), expected.getBytes(StandardCharsets.UTF_8)))
                    .isPresent();
        } catch (IOException e) {
            LOG.warn("Failed to read {}: {}", data.resolve(AdminToken.FILE), e.toString());
            return false;
        }
    }

    @Override
    public Object authenticate(HttpServletRequest request, HttpServletResponse response) {
        boolean isChange = !RequestOrigin.isSafe(request.getMethod());
        // some pages of the console act on the query of a GET
        if ((isChange || request.getQueryString() != null) && RequestOrigin.isForeign(request::getHeader)) {
            LOG.warn("Refused a cross-origin request from {} to the web console", request.getRemoteAddr());
            response.setStatus(HttpServletResponse.SC_FORBIDDEN);
            return null;
        }
        Optional<Operator> signedIn = signedIn(request);
        Optional<Operator> operator = signedIn.filter(Operator::isAdministrator);
        try {
            operator = operator.isPresent() ? operator : basic(request).or(() -> signedIn);
        } catch (LimitExceededException e) {
            response.setHeader("Retry-After", "30");
            refuse(response, TOO_MANY_REQUESTS, "Too many failed sign-ins; try again in a minute");
            return null;
        }
        if (operator.isEmpty()) {
            challenge(response, "Enter an account or the console's password");
            return null;
        }
        String name = operator.get().name();
        if (!operator.get().isAdministrator()) {
            refuse(response, HttpServletResponse.SC_FORBIDDEN, "The web console requires the scope administer");
            return null;
        }
        request.setAttribute(AUTHOR, name + " (console)");
        if (isChange && ConfigurationForms.isSave(request)) {
            // the changed keys are known only when Felix has parsed the form
            ConfigurationForms.Auditor auditor = about -> audit(request, name, about);
            request.setAttribute(ConfigurationForms.AUDITOR, auditor);
        } else if (isChange) {
            audit(request, name, action(request));
        }
        return name;
    }

    /** The login of the dashboard. A request that may act must show that the console's own page has sent it. */
    private Optional<Operator> signedIn(HttpServletRequest request) {
        boolean mayAct = !RequestOrigin.isSafe(request.getMethod()) || request.getQueryString() != null;
        return Optional.ofNullable(logins)
                .filter(service -> !mayAct || isFromOwnPage(request))
                // an API token must not install bundles
                .flatMap(service -> service.identify(name -> name.equals("Cookie") ? request.getHeader(name) : null));
    }

    /** Over plain HTTP a GET has neither of the first two headers, and SameSite does not stop another port or a sibling domain. */
    private static boolean isFromOwnPage(HttpServletRequest request) {
        if (request.getHeader("Sec-Fetch-Site") != null || request.getHeader("Origin") != null) {
            return !RequestOrigin.isForeign(request::getHeader);
        }
        return String.valueOf(request.getHeader("Referer"))
                .replaceFirst("^https?://", "")
                .startsWith(request.getHeader("Host") + "/");
    }

    /** The console's own user, or a local account. */
    private Optional<Operator> basic(HttpServletRequest request) throws LimitExceededException {
        String header = request.getHeader("Authorization");
        if (header == null) {
            return Optional.empty();
        }
        String[] credentials = decode(header).split(":", 2);
        // an account may have the name of the console's user, and its correct password is no failure
        return credentials[0].equals(user)
                ? limit.attempt(SignInLimit.network(request.getRemoteAddr()), user, () -> verify(credentials, request))
                : verify(credentials, request);
    }

    private Optional<Operator> verify(String[] credentials, HttpServletRequest request) {
        String why = "invalid user name or password";
        Logins accounts = logins;
        if (credentials.length == 2 && !user.isBlank() && credentials[0].equals(user) && isPassword(credentials[1])) {
            return Optional.of(new Operator(user, "administer"));
        } else if (credentials.length == 2 && accounts != null) {
            try {
                return Optional.of(
                        accounts.verify(credentials[0], credentials[1], request.getRemoteAddr(), request::getHeader));
            } catch (LoginException e) {
                why = e.getMessage();
            }
        }
        LOG.warn("Web console authentication failed for {}: {}", request.getRemoteAddr(), why);
        return Optional.empty();
    }

    private static void challenge(HttpServletResponse response, String advice) {
        response.setHeader("WWW-Authenticate", "Basic realm=\"RMQTT\", charset=\"UTF-8\"");
        refuse(response, HttpServletResponse.SC_UNAUTHORIZED, advice);
    }

    private static void refuse(HttpServletResponse response, int status, String why) {
        response.setStatus(status);
        response.setContentType("text/html;charset=UTF-8");
        try {
            response.getWriter()
                    .print("<!doctype html><title>RMQTT</title><p>" + why
                            + ". You can sign in on <a href=\"/dashboard/\">the dashboard</a>.");
        } catch (IOException e) {
            LOG.debug("Failed to send a refusal", e);
        }
    }

    /** The action of a request, without the values of its form. */
    private static String action(HttpServletRequest request) {
        boolean isForm = String.valueOf(request.getContentType()).startsWith("application/x-www-form-urlencoded");
        return Stream.of("action", "delete")
                .filter(name -> isForm && request.getParameter(name) != null)
                .map(name -> name + "=" + request.getParameter(name))
                .collect(Collectors.joining(" "));
    }

    private void audit(HttpServletRequest request, String who, String details) {
        String about = details.replaceAll("\\p{Cntrl}", "?");
        String what = request.getMethod() + " " + request.getRequestURI();
        AUDIT.info("{} from {}: {} by {}", what, request.getRemoteAddr(), about, who);
        Optional.ofNullable(auditLog)
                .ifPresent(log -> log.record(who + " (console)", request.getRemoteAddr(), what, about));
    }

    /** Empty if the header is not one of basic authentication. */
    private static String decode(String header) {
        if (!header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            return "";
        }
        try {
            byte[] decoded =
                    Base64.getDecoder().decode(header.substring(BASIC.length()).strip());
            return new String(decoded, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    @Override
    public void logout(HttpServletRequest request, HttpServletResponse response) {
        Logins service = logins;
        if (service != null && isFromOwnPage(request)) {
            service.signOut(request.getRemoteAddr(), request::getHeader);
        }
        response.setHeader("WWW-Authenticate", "Basic realm=\"RMQTT\"");
        response.setStatus(HttpServletResponse.SC_UNAUTHORIZED);
    }

    @Override
    public boolean authorize(Object who, String role) {
        return true;
    }
}
