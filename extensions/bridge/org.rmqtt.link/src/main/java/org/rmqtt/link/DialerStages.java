package org.rmqtt.link;

import io.netty.channel.Channel;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.mqtt.SessionHandler;

/** Calls all stages of one {@link Dialer}, in order. */
final class DialerStages implements DialerStage {

    private final DialerStage[] stages;

    private DialerStages(List<DialerStage> stages) {
        this.stages = stages.toArray(DialerStage[]::new);
    }

    static DialerStage of(LinkContext context, Site site) {
        List<DialerStage> stages = new ArrayList<>();
        stages.add(new SiteStage(context, site));
        stages.add(new StatusGuard());
        stages.add(new RetainedDialerStage(context, site));
        return new DialerStages(stages);
    }

    @Override
    public List<UserProperty> connectProperties() {
        List<UserProperty> all = new ArrayList<>(List.of(Features.PROPERTY));
        for (DialerStage stage : stages) {
            all.addAll(stage.connectProperties());
        }
        return all;
    }

    @Override
    public void greeted() {
        for (DialerStage stage : stages) {
            stage.greeted();
        }
    }

    @Override
    public void connected(Channel channel, SessionHandler session) {
        for (DialerStage stage : stages) {
            stage.connected(channel, session);
        }
    }

    @Override
    public void opening(Server server) throws IOException, InterruptedException {
        for (DialerStage stage : stages) {
            stage.opening(server);
        }
    }

    @Override
    public void opened() throws InterruptedException {
        for (DialerStage stage : stages) {
            stage.opened();
        }
    }

    @Override
    public void frameReceived(byte[] content) throws IOException {
        for (DialerStage stage : stages) {
            stage.frameReceived(content);
        }
    }

    @Override
    public void flush() throws IOException {
        for (DialerStage stage : stages) {
            stage.flush();
        }
    }

    @Override
    public void closed() {
        for (DialerStage stage : stages) {
            stage.closed();
        }
    }

    @Override
    public boolean sends(Message message) {
        for (DialerStage stage : stages) {
            if (!stage.sends(message)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public Message outgoing(Message message) {
        Message current = message;
        for (DialerStage stage : stages) {
            current = stage.outgoing(current);
        }
        return current;
    }

    @Override
    public @Nullable CompletionStage<?> delay(MqttPublishMessage packet) {
        for (DialerStage stage : stages) {
            CompletionStage<?> delay = stage.delay(packet);
            if (delay != null) {
                return delay;
            }
        }
        return null;
    }

    @Override
    public @Nullable Message incoming(Message message) {
        Message current = message;
        for (DialerStage stage : stages) {
            current = stage.incoming(current);
            if (current == null) {
                return null;
            }
        }
        return current;
    }
}
