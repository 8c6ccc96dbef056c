# A node in a container: docker build -t hhs-actors . && docker run -v hhs-data:/data -p 127.0.0.1:4000:4000 hhs-actors
FROM mcr.microsoft.com/dotnet/sdk:11.0 AS build
WORKDIR /source
COPY global.json Directory.Build.props Directory.Build.targets Directory.Packages.props ./
COPY build build
COPY hocon hocon
COPY extensions extensions
COPY src src
# For the version, since .git is not here: docker build --build-arg COMMIT=$(git rev-parse HEAD) --build-arg COMMITS=$(git rev-list --count HEAD) .
ARG COMMIT
ARG COMMITS
# Compiled for this platform, a command starts in two thirds of the time.
RUN dotnet publish src/Node -c Release --use-current-runtime --no-self-contained -p:PublishReadyToRun=true -p:SourceRevisionId=$COMMIT -p:CommitCount=$COMMITS -o /app

FROM mcr.microsoft.com/dotnet/aspnet:11.0
# Volumes take their owner from these folders when they are first used.
RUN mkdir /data /identity && chown $APP_UID /data /identity
COPY --from=build /app /app
# Beside THIRD-PARTY-NOTICES.txt, which the build has published. The base image has the notices of .NET.
COPY LICENSE /app/
ENV PATH=/app:$PATH
# SQLite's temporary files can hold a copy of the data, so they belong on the same volume.
ENV SQLITE_TMPDIR=/data
USER $APP_UID
VOLUME /data
EXPOSE 4000
# All addresses of the container; the host decides which of its own to publish.
# Behind a reverse proxy, set hhs.transport.trusted-proxies, or all users count as one address: docs/operations/service.md#behind-a-reverse-proxy.
ENTRYPOINT ["/app/hhs"]
CMD ["serve", "--data", "/data", "--listen", "ws://0.0.0.0:4000", "--health", "4080"]
