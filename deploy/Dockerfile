# syntax=docker/dockerfile:1
# One image with all four executables. Build it from the root of the repository:
#
#   docker build --build-arg GIT_COMMIT=$(git rev-parse --short HEAD) -f deploy/Dockerfile -t engram .

FROM swift:6.3-bookworm AS build
WORKDIR /src
COPY scripts/install-dependencies scripts/
RUN scripts/install-dependencies && rm -rf /var/lib/apt/lists/*
# Dependencies change rarely, so they have a layer of their own.
COPY Package.* ./
RUN swift package resolve
COPY migrations migrations
COPY Sources Sources
# The web interface has the runbook.
COPY docs/alerts.md docs/
COPY Tests Tests
COPY Makefile ./
COPY scripts/packaging scripts/packaging
# For `engram version`.
ARG GIT_COMMIT
RUN make build-shared SHARED=/out

FROM debian:bookworm-slim
COPY scripts/install-dependencies /tmp/
# The user is a number, so that Kubernetes can check that it is not root.
RUN /tmp/install-dependencies --runtime \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/* /var/cache/debconf/*-old /tmp/install-dependencies \
    && install -d -m 750 -o 10001 -g 10001 /var/lib/engram \
    && for program in engram engram-distributor engram-ingester engram-querier; do \
        ln -s "../lib/engram/$program" /usr/local/bin/ || exit 1; \
    done
COPY --from=build /out/ /usr/local/lib/engram/
USER 10001:10001
WORKDIR /var/lib/engram
VOLUME /var/lib/engram
ENV ENGRAM_DATA_DIRECTORY=/var/lib/engram
# engram; distributor; ingester with its RPC port; querier
EXPOSE 9009 9010 9020 9021 9030
# The image also has engram-distributor, engram-ingester and engram-querier.
CMD ["engram", "--http-listen", ":9009"]
