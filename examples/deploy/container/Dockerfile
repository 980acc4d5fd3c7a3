# syntax=docker/dockerfile:1
# Builds the image with Docker, without Rust on the machine. Run this in the root of the repository:
#   docker build -f examples/deploy/container/Dockerfile -t rumormq .
FROM rust:1.100-bookworm AS build
WORKDIR /src
COPY . .
RUN --mount=type=cache,target=/usr/local/cargo/registry \
    --mount=type=cache,target=/src/target \
    cargo build --package rumormq --release --locked && cp target/release/rumormq /rumormq && mkdir /data

FROM gcr.io/distroless/cc-debian13:nonroot
COPY --from=build /rumormq /usr/local/bin/rumormq
# Only the node's user has access. A node keeps its identity here.
COPY --from=build --chown=nonroot:nonroot --chmod=700 /data /var/lib/rumormq
ENV RUMORMQ_DATA_DIR=/var/lib/rumormq
VOLUME /var/lib/rumormq
# MQTT, MQTT over TLS, WebSocket, WebSocket over TLS; cluster (TCP and UDP); HTTP.
EXPOSE 1883 8883 8083 8084 7883/tcp 7883/udp 18083
# SIGTERM stops the node cleanly: it tells other nodes and its clients, and writes all data.
STOPSIGNAL SIGTERM
ENTRYPOINT ["/usr/local/bin/rumormq"]
CMD ["run"]
