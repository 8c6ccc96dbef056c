# The cluster of docker-compose.yml, with its store in Akka.Persistence.Sql:
#   HHS_DB_PASSWORD=... docker compose -f docker-compose.yml -f docker-compose.akka-persistence.yml up --build
# The name gives it volumes of its own, since neither store reads the other's tables.
name: hhs-akka-persistence

services:
  one:
    volumes: &config
      - ./hocon/compose-akka-persistence.conf:/etc/hhs/cluster.conf:ro
      - ./hocon/compose.conf:/etc/hhs/compose.conf:ro

  two:
    # One node goes first, so that three do not create the plugin's tables at once.
    depends_on: &after-one
      one:
        condition: service_healthy
    volumes: *config

  three:
    depends_on: *after-one
    volumes: *config
