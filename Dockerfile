ARG BASE=docker.io/library/debian:trixie-slim

FROM $BASE AS java
RUN apt-get update && apt-get -y install --no-install-recommends openjdk-25-jre-headless ca-certificates curl procps \
    && rm -rf /var/lib/apt/lists/*

FROM java AS build
RUN apt-get update && apt-get -y install --no-install-recommends openjdk-25-jdk-headless maven unzip git
COPY . /src
RUN bash -c '. /src/tools/packages.sh && use_current_maven && cd /src && mvn -B -q -Dfast -Dmaven.test.skip -pl liberty -am package'

FROM java
LABEL org.opencontainers.image.version=2.0.0
COPY --from=build /src/liberty/target/dkron /opt/dkron
# Any user id can create the data directory in the volume, and then has it alone.
RUN ln -s /opt/dkron/bin/dkron /usr/local/bin/ && dkron optimize && chmod -R a+rX /opt/dkron \
    && useradd --uid 10001 --home-dir /tmp --no-create-home dkron && install -d -m 1777 /var/lib/dkron
ENV DKRON_DATA_DIR=/var/lib/dkron/data DKRON_HTTP_ADDR=:8080 LANG=C.UTF-8
USER 10001
WORKDIR /tmp
VOLUME /var/lib/dkron
EXPOSE 8080 8946 8947 6868
HEALTHCHECK --start-period=60s CMD at=localhost:${DKRON_HTTP_ADDR##*:}/health/live; \
    curl -fs --noproxy '*' "http://$at" || curl -fsk --noproxy '*' "https://$at" || exit 1
# As the first process, dkron passes signals on and reaps what jobs leave behind.
ENTRYPOINT ["dkron"]
CMD ["agent", "--server", "--require-login"]
