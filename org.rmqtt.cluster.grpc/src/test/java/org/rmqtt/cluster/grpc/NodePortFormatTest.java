package org.rmqtt.cluster.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.rmqtt.api.cluster.PeerNetworkFactory.Security;
import org.rmqtt.api.cluster.PeerNetworkFactory.Settings;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class NodePortFormatTest {
    @FormatSample(
            file = "node-port/grpc.txt",
            writers = {Hello.class, PeerCalls.class})
    void calls(Sample sample) throws IOException {
        Settings settings = Node.settings(
                1,
                Map.of(1L, "a:5363"),
                198,
                "cluster",
                new Security(null, null, null, "a secret of the sample", false));
        Hello hello = Hello.of(settings, "process", 2);
        Metadata headers = hello.write();
        sample.add(
                "headers",
                String.join(
                        "\n",
                        headers.keys().stream()
                                .sorted()
                                .map(name -> name + ": " + headers.get(Hello.key(name)))
                                .toList()));
        assertThat(Hello.read(headers)).isEqualTo(hello);
        sample.add("other headers", String.join("\n", Hello.LANE.name(), Hello.WINDOW.name(), Hello.SUBJECT.name()));
        sample.add("id of any node", Long.toString(Hello.ANY_NODE));
        sample.add("prefix of the refusal by another cluster", Hello.OTHER_CLUSTER);

        byte[] reply = PeerCalls.reply(300, "frame".getBytes(UTF_8));
        for (MethodDescriptor<byte[], byte[]> method : List.of(PeerCalls.LANE, PeerCalls.ASK)) {
            sample.add(
                    method.getType() + " " + method.getFullMethodName(),
                    method.streamRequest("message".getBytes(UTF_8)).readAllBytes());
        }
        sample.add("reply on a lane", reply);
        assertThat(PeerCalls.count(reply)).isEqualTo(300);
        assertThat(PeerCalls.frame(reply)).asString(UTF_8).isEqualTo("frame");
    }
}
