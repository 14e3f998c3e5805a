# Build the image in the directory of the unpacked tarball:
#   docker build -f deploy/container/Dockerfile -t arrowraft:VERSION .
ARG BASE=eclipse-temurin:17-jre-noble
FROM ${BASE}

# hadolint ignore=DL3008
RUN apt-get update \
    && apt-get install -y --no-install-recommends curl \
    && rm -rf /var/lib/apt/lists/*

COPY . /opt/arrowraft
ENV PATH=/opt/arrowraft:/opt/arrowraft/deploy/container:${PATH}
ENV XDG_CACHE_HOME=/opt/arrowraft/cache
ENV LANG=C.UTF-8
RUN ["/opt/arrowraft/deploy/container/prepare-image"]

USER 10001:10001
WORKDIR /var/lib/arrowraft
VOLUME /var/lib/arrowraft
EXPOSE 2379 20160 20180 4000 4001 10080
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=10s --timeout=10s --start-period=5m CMD ["arrowraft-health"]
ENTRYPOINT ["arrowraft-entrypoint"]
CMD ["help"]
