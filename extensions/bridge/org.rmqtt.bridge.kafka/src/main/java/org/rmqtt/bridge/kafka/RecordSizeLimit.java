package org.rmqtt.bridge.kafka;

import java.nio.ByteBuffer;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.hooks.weaving.WeavingHook;
import org.osgi.framework.hooks.weaving.WovenClass;
import org.rmqtt.bridge.Site;

/**
 * Limits the size of a decompressed record. The consumer allocates the size that a record announces, up to a constant of 2 GB, and has
 * no setting for it, so the constant is lowered when its class is loaded.
 */
public final class RecordSizeLimit implements BundleActivator, WeavingHook {
    static final String CLASS = "org.apache.kafka.common.record.internal.DefaultRecordBatch";

    private static final byte INTEGER_TAG = 3;

    private final int maxBytes = Site.maxFrameBytes();

    /** The framework creates it. */
    public RecordSizeLimit() {}

    @Override
    public void start(BundleContext context) {

        install(context);
    }

    /** Loads the class with the lowered limit, unless it is loaded. A connection test uses the client without starting the bundle. */
    static synchronized void install(BundleContext context) {
        ServiceRegistration<WeavingHook> hook = context.registerService(WeavingHook.class, new RecordSizeLimit(), null);
        try {
            Class.forName(CLASS, false, RecordSizeLimit.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("failed to load " + CLASS, e);
        } finally {
            hook.unregister();
        }
    }

    @Override
    public void stop(BundleContext context) {}

    @Override
    public void weave(WovenClass loaded) {
        if (loaded.getClassName().equals(CLASS)
                && loaded.getProtectionDomain() == getClass().getProtectionDomain()) {
            loaded.setBytes(lower(loaded.getBytes(), maxBytes));
        }
    }

    static byte[] lower(byte[] classFile, int maxBytes) {
        ByteBuffer lowered = ByteBuffer.wrap(classFile.clone());
        for (int at = 0; at + Integer.BYTES < classFile.length; at++) {
            if (classFile[at] == INTEGER_TAG && lowered.getInt(at + 1) == Integer.MAX_VALUE - 8) {
                return lowered.putInt(at + 1, maxBytes).array();
            }
        }
        throw new IllegalStateException(CLASS + " has no size limit to lower");
    }
}
