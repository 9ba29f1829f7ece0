package org.rmqtt.console;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.http.UriCompliance;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.servlet.whiteboard.Preprocessor;

/**
 * Applies Jetty's default URI compliance to every request, except that the HTTP API may get an escaped slash, backslash or percent sign in a
 * client id or topic. Felix Jetty can allow those only together with all other ambiguous paths, which could bypass a filter.
 */
@Component(service = {Preprocessor.class, PathFilter.class})
public final class PathFilter implements Preprocessor {
    private static final Pattern ESCAPE = Pattern.compile("(?i)%(2F|5C|25)");

    /** Once decoded, it would lead out of the API. */
    private static final Pattern DOT_SEGMENT = Pattern.compile("(?i)(/|%2F|%5C)(\\.|%2E){1,2}(/|%2F|%5C|;|%3B|$)");

    /** For declarative services. */
    public PathFilter() {}

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        if (isAllowed(((HttpServletRequest) request).getRequestURI())) {
            chain.doFilter(request, response);
        } else {
            ((HttpServletResponse) response).sendError(HttpServletResponse.SC_BAD_REQUEST, "Ambiguous URI path");
        }
    }

    static boolean isAllowed(String path) {
        boolean hasNames =
                path.startsWith("/api/v1/") && !DOT_SEGMENT.matcher(path).find();
        try {
            HttpURI uri = HttpURI.build().path(hasNames ? ESCAPE.matcher(path).replaceAll("_") : path);
            return uri.getViolations().stream().allMatch(UriCompliance.DEFAULT::allows);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
