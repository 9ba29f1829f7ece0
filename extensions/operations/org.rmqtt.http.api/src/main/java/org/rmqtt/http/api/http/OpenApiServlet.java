package org.rmqtt.http.api.http;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;

/** Serves the OpenAPI description, which needs no token. */
public final class OpenApiServlet extends HttpServlet {
    /** Where it is served. */
    public static final String PATH = "/dashboard/openapi.json";

    private static final long serialVersionUID = 1L;

    private final transient List<Endpoint> endpoints;

    /** Describes these endpoints. */
    public OpenApiServlet(List<Endpoint> endpoints) {
        this.endpoints = endpoints;
    }

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
        response.setHeader("X-Content-Type-Options", "nosniff");
        response.setHeader("Cache-Control", "no-cache");
        response.setCharacterEncoding("UTF-8");
        response.setContentType("application/json");
        response.getOutputStream().write(Json.bytes(OpenApi.of(endpoints)));
    }
}
