package org.rmqtt.http.javax;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.servlet.Servlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.apache.felix.framework.FrameworkFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceFactory;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.launch.Framework;

/** Runs the activator on the service registry of a real framework. */
class ActivatorTest {
    private static final String PATTERN = "osgi.http.whiteboard.servlet.pattern";
    private static final String NAME = "osgi.http.whiteboard.servlet.name";

    private final Activator activator = new Activator();
    private Framework framework;
    private BundleContext context;
    private BundleContext rmqtt;

    @BeforeEach
    void startFramework(@TempDir Path storage) throws Exception {
        framework = new FrameworkFactory()
                .newFramework(
                        Map.of(Constants.FRAMEWORK_STORAGE, storage.toString(), "felix.service.urlhandlers", "false"));
        framework.start();
        context = bundle("org.rmqtt.http.javax");
        rmqtt = bundle("org.rmqtt.sample");
    }

    @AfterEach
    void stopFramework() throws Exception {
        framework.stop();
        framework.waitForStop(0);
    }

    @Test
    void anAdapterFollowsItsServlet() throws Exception {
        activator.start(context);

        ServiceRegistration<Servlet> servlet = register(rmqtt, Map.of(PATTERN, new String[] {"/a", "/a/*"}));
        assertThat(patterns()).containsExactly("/a,/a/*");

        servlet.setProperties(FrameworkUtil.asDictionary(Map.of(PATTERN, List.of("/b"))));
        assertThat(patterns()).containsExactly("/b");

        servlet.unregister();
        assertThat(patterns()).isEmpty();
    }

    @Test
    void requestsReachTheServlet() throws Exception {
        register(rmqtt, Map.of(PATTERN, "/a/*"));
        activator.start(context);
        StringWriter body = new StringWriter();

        context.getService(adapters().get(0))
                .service(
                        stub(javax.servlet.http.HttpServletRequest.class, Map.of("getRequestURI", "/a/b%2Fc")),
                        stub(javax.servlet.http.HttpServletResponse.class, Map.of("getWriter", new PrintWriter(body))));

        assertThat(body).hasToString("/a/b%2Fc");
    }

    @Test
    void theRootPageAndTheServletsOfOtherBundlesAreNotAdapted() throws Exception {
        activator.start(context);

        register(rmqtt, Map.of(PATTERN, new String[] {"/dashboard", ""}));
        register(rmqtt, Map.of(PATTERN, ""));
        register(rmqtt, Map.of("felix.webconsole.label", "topics"));
        register(bundle("org.rmqttx"), Map.of(PATTERN, "/other"));

        assertThat(patterns()).containsExactly("/dashboard");
    }

    @Test
    void whiteboardPropertiesAreCopied() throws Exception {
        Map<String, Object> properties = Map.of(
                NAME,
                "sample",
                "osgi.http.whiteboard.servlet.asyncSupported",
                true,
                "osgi.http.whiteboard.context.select",
                "(osgi.http.whiteboard.context.name=protected)",
                "servlet.init.size",
                "1",
                Constants.SERVICE_RANKING,
                7);
        activator.start(context);

        Map<String, Object> withPattern = new HashMap<>(properties);
        withPattern.put(PATTERN, "/a");
        register(rmqtt, withPattern);

        assertThat(FrameworkUtil.asMap(adapters().get(0).getProperties())).containsAllEntriesOf(properties);
    }

    @Test
    void servletsOfOneClassGetDifferentNames() throws Exception {
        activator.start(context);

        register(rmqtt, Map.of(PATTERN, "/a"));
        register(rmqtt, Map.of(PATTERN, "/b"));

        assertThat(adapters())
                .extracting(each -> each.getProperty(NAME))
                .hasSize(2)
                .doesNotContainNull()
                .doesNotHaveDuplicates();
    }

    @Test
    void nothingIsAdaptedWhileAJakartaWhiteboardIsRegistered() throws Exception {
        register(rmqtt, Map.of(PATTERN, "/a"));
        ServiceRegistration<?> first = jakartaWhiteboard();
        activator.start(context);
        ServiceRegistration<?> second = jakartaWhiteboard();
        register(rmqtt, Map.of(PATTERN, "/b"));
        first.unregister();
        assertThat(patterns()).isEmpty();

        second.unregister();
        assertThat(patterns()).containsExactlyInAnyOrder("/a", "/b");

        jakartaWhiteboard();
        assertThat(patterns()).isEmpty();

        activator.stop(context);
        assertThat(patterns()).isEmpty();
    }

    @Test
    void stoppingReleasesTheServlets() throws Exception {
        ServiceRegistration<Servlet> servlet = register(rmqtt, Map.of(PATTERN, "/a"));
        activator.start(context);

        activator.stop(context);

        assertThat(patterns()).isEmpty();
        assertThat(servlet.getReference().getUsingBundles()).isNullOrEmpty();
    }

    private BundleContext bundle(String name) throws Exception {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue(Constants.BUNDLE_MANIFESTVERSION, "2");
        manifest.getMainAttributes().putValue(Constants.BUNDLE_SYMBOLICNAME, name);
        ByteArrayOutputStream jar = new ByteArrayOutputStream();
        new JarOutputStream(jar, manifest).close();
        Bundle bundle = framework.getBundleContext().installBundle(name, new ByteArrayInputStream(jar.toByteArray()));
        bundle.start();
        return bundle.getBundleContext();
    }

    private static ServiceRegistration<Servlet> register(BundleContext owner, Map<String, Object> properties) {
        return owner.registerService(Servlet.class, new UriServlet(), FrameworkUtil.asDictionary(properties));
    }

    /** The framework does not check the type of a factory, so the test needs no whiteboard API. */
    private ServiceRegistration<?> jakartaWhiteboard() {
        return rmqtt.registerService(
                "org.osgi.service.servlet.runtime.HttpServiceRuntime", stub(ServiceFactory.class, Map.of()), null);
    }

    private List<ServiceReference<javax.servlet.Servlet>> adapters() throws Exception {
        return List.copyOf(context.getServiceReferences(javax.servlet.Servlet.class, null));
    }

    private List<String> patterns() throws Exception {
        return adapters().stream()
                .map(each -> String.join(",", (String[]) each.getProperty(PATTERN)))
                .toList();
    }

    private static <T> T stub(Class<T> type, Map<String, Object> results) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> results.get(method.getName())));
    }

    private static final class UriServlet extends HttpServlet {
        private static final long serialVersionUID = 1L;

        @Override
        protected void service(HttpServletRequest request, HttpServletResponse response) throws IOException {
            response.getWriter().print(request.getRequestURI());
        }
    }
}
