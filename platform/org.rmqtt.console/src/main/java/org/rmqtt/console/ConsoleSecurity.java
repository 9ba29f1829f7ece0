package org.rmqtt.console;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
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
import org.rmqtt.api.http.RequestOrigin;
import org.rmqtt.api.operation.AuditLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Guards the web console with HTTP basic authentication. At the first start a password is made, shown once and kept as a
 * hash in the data folder; a configured one takes its place. No default credential works.
 */
@Component(name = "org.rmqtt.console", property = "webconsole.security.provider.id=org.rmqtt.console")
@Designate(ocd = ConsoleSecurity.Config.class)
public final class ConsoleSecurity implements SecurityProvider {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleSecurity.class);
    /** The request attribute that names the authenticated user, as the configuration history shows it. */
    static final String AUTHOR = "org.rmqtt.console.author";

    private static final Logger AUDIT = LoggerFactory.getLogger(AuditLog.LOGGER);
    private static final String FILE = "console.password";
    private static final String BASIC = "Basic ";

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
                        "The password of the web console. If it is empty, the password generated at the first start applies; its hash is stored in the data directory.")
        @Takes
        String password() default "";
    }

    private final Path file;
    private volatile String user;
    private volatile ConsolePassword password;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile AuditLog auditLog;

    /** Reads the hash, or makes a password and shows it. */
    @Activate
    public ConsoleSecurity(BundleContext context, Map<String, Object> properties) throws IOException {
        file = Path.of(context.getProperty("rmqtt.data.dir"), FILE);
        modified(properties);
    }

    @Modified
    void modified(Map<String, Object> properties) throws IOException {
        Config config = new Settings("org.rmqtt.console").as(Config.class, properties);
        user = config.user();
        password = config.password().isEmpty() ? kept() : ConsolePassword.of(config.password());
    }

    private ConsolePassword kept() throws IOException {
        if (Files.exists(file)) {
            return ConsolePassword.read(file);
        }
        String fresh = ConsolePassword.generate();
        ConsolePassword hashed = ConsolePassword.ofGenerated(fresh);
        hashed.write(file);
        LOG.info(
                "Generated the web console password {} for user {}; it is shown only once, and its hash is stored in {}",
                fresh,
                user,
                file);
        return hashed;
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
        String header = request.getHeader("Authorization");
        if (header != null && header.regionMatches(true, 0, BASIC, 0, BASIC.length()) && matches(header)) {
            request.setAttribute(AUTHOR, user + " (console)");
            if (isChange) {
                audit(request);
            }
            return user;
        }
        if (header != null) {
            LOG.warn(
                    "Web console authentication failed for {}: invalid user name or password", request.getRemoteAddr());
        }
        response.setHeader("WWW-Authenticate", "Basic realm=\"RMQTT\", charset=\"UTF-8\"");
        response.setStatus(HttpServletResponse.SC_UNAUTHORIZED);
        return null;
    }

    /** Names the action and the keys of a form, never their values. */
    private void audit(HttpServletRequest request) {
        boolean isForm = String.valueOf(request.getContentType()).startsWith("application/x-www-form-urlencoded");
        String about = Stream.of("action", "propertylist", "delete")
                .filter(name -> isForm && request.getParameter(name) != null)
                .map(name -> name + "=" + request.getParameter(name).replaceAll("\\p{Cntrl}", "?"))
                .collect(Collectors.joining(" "));
        String what = request.getMethod() + " " + request.getRequestURI();
        AUDIT.info("{} from {}: {} by {}", what, request.getRemoteAddr(), about, user);
        Optional.ofNullable(auditLog)
                .ifPresent(log -> log.record(user + " (console)", request.getRemoteAddr(), what, about));
    }

    private boolean matches(String header) {
        String credentials;
        try {
            byte[] decoded =
                    Base64.getDecoder().decode(header.substring(BASIC.length()).strip());
            credentials = new String(decoded, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return false;
        }
        int colon = credentials.indexOf(':');
        return colon > 0
                && credentials.substring(0, colon).equals(user)
                && password.matches(credentials.substring(colon + 1));
    }

    @Override
    public void logout(HttpServletRequest request, HttpServletResponse response) {
        response.setHeader("WWW-Authenticate", "Basic realm=\"RMQTT\"");
        response.setStatus(HttpServletResponse.SC_UNAUTHORIZED);
    }

    @Override
    public boolean authorize(Object who, String role) {
        return true;
    }
}
