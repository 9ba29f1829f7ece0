# The build context is a directory with the self-contained archive of run/release:
#   docker build -f run/Dockerfile -t rmqtt run/target/release
ARG BASE=docker.io/library/debian:bookworm-slim

FROM ${BASE} AS unpacked
ARG TARGETARCH=amd64
ADD rmqtt-*-linux-${TARGETARCH}.tar.gz /opt/
RUN mv /opt/rmqtt-* /opt/rmqtt && rm -r /opt/rmqtt/sdk

FROM ${BASE}
# for the health check
RUN apt-get update && apt-get install -y --no-install-recommends curl && rm -rf /var/lib/apt/lists/*
COPY --from=unpacked /opt/rmqtt /opt/rmqtt
RUN groupadd --system --gid 999 rmqtt && useradd --system --uid 999 --gid 999 --create-home --home-dir /var/lib/rmqtt rmqtt \
    && ln -s /opt/rmqtt/config /var/lib/rmqtt/etc && mkdir -p /var/log/rmqtt \
    && chown -R rmqtt /opt/rmqtt/config /opt/rmqtt/plugins /var/log/rmqtt
USER 999:999
WORKDIR /var/lib/rmqtt
ENV RMQTT_CLASS_ARCHIVE=/var/lib/rmqtt LANG=C.UTF-8 PATH=/opt/rmqtt/bin:/opt/rmqtt/runtime/bin:/usr/bin:/bin
VOLUME ["/var/lib/rmqtt", "/opt/rmqtt/config", "/opt/rmqtt/plugins"]
EXPOSE 1883 8080 8883 8443 9443/udp
HEALTHCHECK --interval=10s --timeout=6s --start-period=2m CMD ["/bin/bash", "/opt/rmqtt/deploy/healthcheck"]
ENTRYPOINT ["/bin/sh", "/opt/rmqtt/deploy/entrypoint"]
