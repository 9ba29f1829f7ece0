package org.rmqtt.launcher;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.osgi.framework.BundleException;
import org.osgi.framework.InvalidSyntaxException;
import org.rmqtt.launcher.startup.BundleStore;
import org.rmqtt.launcher.startup.Preloader;
import org.slf4j.LoggerFactory;

/** {@code rmqttd}. */
public final class Main {
    private Main() {}

    /**
     * Runs the broker until it is told to stop.
     *
     * @param args the command line; {@code --help} lists the options
     */
    public static void main(String[] args) {
        DnsCache.shorten();
        CommandLineOptions options = CommandLineOptions.parse(args, System.out, System.err);
        if (options == null) {
            return;
        }
        if (options.exitCode() >= 0) {
            System.exit(options.exitCode());
        }
        try {
            if (options.request() != null) {
                Path data = options.request().needsNode() ? NodeDirectories.dataDirOfNode(options) : null;
                System.exit(options.request().send(data, System.out, System.err));
            }
            run(options);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | BundleException | InvalidSyntaxException | IllegalArgumentException e) {
            System.err.println("rmqttd: " + describe(e));
            System.exit(options.request() == null ? 1 : options.request().failure());
        }
    }

    /** The message of these exceptions is only a path. */
    static String describe(Exception e) {
        if (e instanceof NoSuchFileException) {
            return e.getMessage() + ": no such file or directory";
        } else if (e instanceof AccessDeniedException) {
            return e.getMessage() + ": permission denied";
        }
        return e instanceof FileAlreadyExistsException
                ? e.getMessage() + ": a file of this name exists"
                : e.getMessage();
    }

    private static void run(CommandLineOptions options) throws IOException, BundleException, InvalidSyntaxException {
        NodeDirectories directories = NodeDirectories.of(options);
        directories.prepare();
        directories.record(options);
        // the JDK reads this once, when any bundle creates the first HTTP client; HttpCalls needs it
        System.getProperties().putIfAbsent("jdk.httpclient.allowRestrictedHeaders", "host");
        LogSetup.begin();
        Preloader.begin("rmqtt-ahead", Preloader::setUpLibrary);
        StartLog.begin();
        Path bundles = BundleStore.prepare(directories.dataDir());
        AtomicReference<Server> running = new AtomicReference<>(new Server(options, directories));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> running.get().stopAndHalt(), "rmqtt-shutdown"));
        serve(running.get(), bundles);
        while (running.get().wantsRestart()) {
            running.set(new Server(options, directories));
            serve(running.get(), bundles);
        }
    }

    private static void serve(Server server, Path bundles) throws IOException, BundleException, InvalidSyntaxException {
        try (server) {
            server.start(bundles);
            LoggerFactory.getLogger(Main.class).debug("OSGi framework started");
            server.await();
        }
    }
}
