package org.rmqtt.dashboard;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The files of the dashboard. They hold no secrets: all data comes from the API, which asks for the token. */
final class DashboardServlet extends HttpServlet {
    private static final long serialVersionUID = 1L;

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html", "css", "text/css", "js", "text/javascript", "md", "text/markdown", "png", "image/png");
    private static final Pattern NAME = Pattern.compile(
            "(?:lib/|pages/|lang/|manual/(?:[a-z-]+/){0,3})?[A-Za-z0-9][\\w.-]*\\.(html|css|js|md|png)");
    private static final String POLICY =
            "default-src 'self'; img-src 'self' data:; connect-src 'self' ws: wss:; frame-ancestors 'self'";

    /** Mermaid needs inline styles to lay a diagram out. Only its frame allows them, and that frame can connect nowhere. */
    private static final String DIAGRAM_FRAME = "/dashboard/diagram.html";

    private static final String DIAGRAM_POLICY =
            "default-src 'none'; script-src 'self'; style-src 'unsafe-inline'; frame-ancestors 'self'";

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
        String path = request.getRequestURI();
        if (path.equals("/") || path.equals("/dashboard")) {
            // relative, because a proxy may have removed a path prefix
            response.setStatus(HttpServletResponse.SC_FOUND);
            response.setHeader("Location", "dashboard/");
            return;
        }
        response.setHeader("X-Content-Type-Options", "nosniff");
        response.setHeader("Cache-Control", "no-cache");
        response.setHeader("Content-Security-Policy", path.equals(DIAGRAM_FRAME) ? DIAGRAM_POLICY : POLICY);
        response.setCharacterEncoding("UTF-8");
        String file = path.substring("/dashboard/".length());
        String name = file.isEmpty() ? "index.html" : file;
        Matcher parts = NAME.matcher(name);
        URL found = parts.matches() ? DashboardServlet.class.getResource("/dashboard/" + name) : null;
        if (found == null) {
            response.sendError(HttpServletResponse.SC_NOT_FOUND);
            return;
        }
        response.setContentType(TYPES.get(parts.group(1)));
        try (InputStream in = found.openStream()) {
            in.transferTo(response.getOutputStream());
        }
    }
}
