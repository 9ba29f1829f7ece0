# An image of the distribution: docker build -f run/Dockerfile -t rmqtt . (after ./mvnw package)
FROM eclipse-temurin:25-jre
RUN useradd --system --create-home --home-dir /var/lib/rmqtt rmqtt
ADD run/target/rmqtt-0.1.0-SNAPSHOT.tar.gz /opt/
RUN mv /opt/rmqtt-0.1.0-SNAPSHOT /opt/rmqtt && ln -s /opt/rmqtt/config /var/lib/rmqtt/etc && mkdir -p /var/log/rmqtt \
    && chown -R rmqtt /opt/rmqtt/config /opt/rmqtt/plugins /var/log/rmqtt
USER rmqtt
WORKDIR /var/lib/rmqtt
ENV RMQTT_CLASS_ARCHIVE=/var/lib/rmqtt
VOLUME ["/var/lib/rmqtt", "/opt/rmqtt/config", "/opt/rmqtt/plugins"]
EXPOSE 1883 8080 8883 8443 9443/udp
ENTRYPOINT ["/bin/sh", "/opt/rmqtt/deploy/entrypoint"]
