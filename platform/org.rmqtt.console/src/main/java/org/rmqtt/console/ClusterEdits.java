package org.rmqtt.console;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.rmqtt.api.config.ClusterConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Commits what is saved on the console's configuration page to the cluster configuration. */
@Component(
        name = "org.rmqtt.console.cluster",
        service = Filter.class,
        property = {
            "osgi.http.whiteboard.context.select=(osgi.http.whiteboard.context.name=org.apache.felix.webconsole)",
            "osgi.http.whiteboard.filter.pattern=/configMgr/*"
        })
public final class ClusterEdits implements Filter {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterEdits.class);
    private static final long TIMEOUT_SECONDS = 30;

    private final ClusterConfig config;

    /** It does nothing outside a Raft cluster. */
    @Activate
    public ClusterEdits(@Reference ClusterConfig config) {
        this.config = config;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        // the console also posts to read a form
        if (request.getParameter("apply") == null) {
            chain.doFilter(request, response);
            return;
        }
        ClusterConfig.Edit edit = config.edit((String) request.getAttribute(ConsoleSecurity.AUTHOR));
        chain.doFilter(request, response);
        try {
            edit.commit().toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.error(
                    "Failed to replicate a web console change; it may apply to this node only: {}",
                    Objects.requireNonNullElse(e.getCause(), e).getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
