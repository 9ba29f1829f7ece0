package org.rmqtt.console;

import java.util.concurrent.Callable;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.RequestLog;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.jetbrains.annotations.Nullable;
import org.osgi.service.component.annotations.Component;

/**
 * Makes the running HTTP server read its key store again, for {@code HttpKeystore}. Felix Jetty offers no access to its connector, except
 * in the requests that it passes to a request log. The call returns false if no running HTTPS server has served a request yet.
 */
@Component(
        service = {RequestLog.class, Callable.class},
        property = "rmqtt.task=https-reload")
public final class HttpsReload implements RequestLog, Callable<Boolean> {
    private volatile @Nullable Connector connector;

    @Override
    public void log(Request request, Response response) {
        connector = request.getConnectionMetaData().getConnector();
    }

    @Override
    public Boolean call() throws Exception {
        Connector current = connector;
        SslConnectionFactory tls = current != null && current.isRunning()
                ? current.getConnectionFactory(SslConnectionFactory.class)
                : null;
        if (tls != null) {
            tls.getSslContextFactory().reload(unchanged -> {});
        }
        return tls != null;
    }
}
