# The context is the root of the repository, after `./waggle package`:
#   docker build --file deploy/container/Dockerfile --tag localhost/waggle .
# BASE must be the Debian release on which the package was built.
ARG BASE=docker.io/library/debian:12-slim
FROM ${BASE}

LABEL org.opencontainers.image.title="Waggle" \
      org.opencontainers.image.description="Multi-tenant vector database" \
      org.opencontainers.image.licenses="Apache-2.0"

COPY build/package/waggle_*.deb /var/cache/waggle/

# The user is created first, because the package would give it any free id and volumes outlive images.
# systemd-standalone-sysusers satisfies the package's dependency without systemd.
RUN groupadd --gid 10001 waggle \
 && useradd --uid 10001 --gid waggle --home-dir /var/lib/waggle --shell /usr/sbin/nologin waggle \
 && install --directory --owner=waggle --group=waggle --mode=700 /var/lib/waggle \
 && apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends \
      ca-certificates systemd-standalone-sysusers /var/cache/waggle/waggle_*.deb \
 && apt-get clean \
 && rm -rf /var/lib/apt/lists/* /var/cache/waggle

COPY deploy/container/waggled.yml /etc/waggle/
COPY deploy/container/waggle-healthcheck /usr/local/bin/
# COPY keeps the modes of the checkout, which depend on its umask.
RUN chmod 644 /etc/waggle/waggled.yml && chmod 755 /usr/local/bin/waggle-healthcheck

# Numeric, so that Kubernetes can verify runAsNonRoot.
USER 10001:10001
WORKDIR /var/lib/waggle
VOLUME /var/lib/waggle
# The last two are Qdrant's, and are open with qdrant.api_key.
EXPOSE 15002 6333 6334

HEALTHCHECK --interval=10s --timeout=5s --start-period=5m --retries=3 CMD ["waggle-healthcheck"]

ENTRYPOINT ["waggled"]
CMD ["--config", "/etc/waggle/waggled.yml"]
