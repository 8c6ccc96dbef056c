# The cluster of docker-compose.yml, with its store in Akka.Persistence.Sql. Type this before the commands at the top of that file:
#   export COMPOSE_FILE=docker-compose.yml:docker-compose.akka-persistence.yml
# The name gives it volumes of its own, since neither store reads the other's tables.
name: hhs-akka-persistence

services:
  one:
    volumes: &config
      - ./hocon/compose-akka-persistence.conf:/etc/hhs/cluster.conf:ro
      - ./hocon/compose.conf:/etc/hhs/compose.conf:ro

  two:
    volumes: *config

  three:
    volumes: *config
