package org.rmqtt.core.plugin;

/** Does for scenarios what {@link HookRegistrar} does in a framework. */
public final class HooksAccess {
    private HooksAccess() {}

    /** The authorizers have new rules. */
    public static void rulesChanged(Hooks hooks) {
        hooks.authorizers().changed();
        hooks.accessChanged();
    }
}
