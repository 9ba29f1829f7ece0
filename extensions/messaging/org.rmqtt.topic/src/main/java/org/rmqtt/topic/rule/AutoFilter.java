package org.rmqtt.topic.rule;

import java.util.List;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.security.ClientInfo;

/** One subscription of {@code rmqtt-auto-subscription}. Immutable. */
public final class AutoFilter {
    private final String text;
    private final TopicTemplate filter;
    private final SubscriptionOptions options;

    private AutoFilter(Table row) {
        text = row.text("topic_filter");
        filter = row.read("topic_filter", written -> new TopicTemplate(written, false));
        options = new SubscriptionOptions(
                QoS.of(row.read("qos", Integer::valueOf)),
                row.flag("no_local"),
                row.flag("retain_as_published"),
                row.number("retain_handling"),
                0);
        if (options.noLocal() && text.startsWith("$share/")) {
            throw row.invalid("no_local", "not allowed on a shared subscription");
        }
    }

    /**
     * Reads the settings of the plug-in.
     *
     * @throws org.rmqtt.api.config.InvalidSettingException with the first thing that is wrong
     */
    public static List<AutoFilter> all(Table settings) {
        return settings.tables("subscribes").stream().map(AutoFilter::new).toList();
    }

    /** The filter as the file has it. */
    public String text() {
        return text;
    }

    /** The subscription of a client; null if its names do not fit into it. */
    public Subscribe.Entry of(ClientInfo client) {
        String filled = filter.fill(client, group -> null);
        return filled == null ? null : new Subscribe.Entry(filled, options);
    }
}
