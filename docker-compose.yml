# A cluster of three nodes that are one peer, and their database. See docs/operations/clusters.md#a-cluster-of-hhs-serve.
# Peers on this machine use any of 127.0.0.1:4001, 4002 and 4003. Choose a password, and try it. The commands that begin with hhs need it installed:
#   export HHS_DB_PASSWORD=change-me
#   docker compose up --build --wait
#   docker compose exec one hhs create set shopping --data /data --element bread
#   docker compose exec two hhs show shopping --data /data                           # prints: bread
#   docker compose exec three hhs cluster status --data /data                        # prints: runs the singletons
#   hhs join "$(docker compose exec -T one hhs share shopping --data /data)" --name shopping --until-synced
#   hhs add shopping milk
#   docker compose stop one                                                          # its objects are handed over first
#   hhs sync shopping
#   docker compose exec two hhs show shopping --data /data                           # prints: milk
services:
  # Makes the identity that the nodes have between them.
  identity:
    image: hhs-actors
    build: .
    command: ["id", "--data", "/data", "--config", "/etc/hhs/cluster.conf"]
    volumes:
      - ./hocon/compose.conf:/etc/hhs/cluster.conf:ro
      - identity:/identity

  db:
    image: postgres:15
    environment:
      POSTGRES_USER: hhs
      POSTGRES_DB: hhs
      POSTGRES_PASSWORD: ${HHS_DB_PASSWORD:?set it to a password of your choice}
    volumes:
      - db-data:/var/lib/postgresql/data
    restart: unless-stopped
    healthcheck:
      # Over TCP, because at its first start the image runs a temporary server, which listens only on a Unix socket.
      test: ["CMD", "pg_isready", "--host", "127.0.0.1", "--username", "hhs", "--dbname", "hhs"]
      interval: 5s
      timeout: 3s
      retries: 5
      start_period: 30s

  one:
    image: hhs-actors
    depends_on: &after
      identity:
        condition: service_completed_successfully   # which builds the image
      db:
        condition: service_healthy
    command: ["serve", "--data", "/data", "--config", "/etc/hhs/cluster.conf", "--cluster", "one:4053", "--listen", "ws://0.0.0.0:4000", "--health", "4080"]
    environment: &secrets
      PGPASSWORD: ${HHS_DB_PASSWORD:?set it to a password of your choice}
    ports:
      - "127.0.0.1:4001:4000"
    volumes:
      - ./hocon/compose.conf:/etc/hhs/cluster.conf:ro
      - identity:/identity:ro
      - one-data:/data
    restart: unless-stopped
    # As long as handing all objects over may take.
    stop_grace_period: 60s
    healthcheck: &ready
      # A node is ready when it is up in the cluster and can write. The shell is the only HTTP client of the image.
      test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/4080 && printf 'GET /health/ready HTTP/1.0\\r\\n\\r\\n' >&3 && head -1 <&3 | grep -q ' 200 '"]
      interval: 10s
      timeout: 3s
      retries: 3
      start_period: 2m

  two:
    image: hhs-actors
    depends_on: *after
    command: ["serve", "--data", "/data", "--config", "/etc/hhs/cluster.conf", "--cluster", "two:4053", "--listen", "ws://0.0.0.0:4000", "--health", "4080"]
    environment: *secrets
    ports:
      - "127.0.0.1:4002:4000"
    volumes:
      - ./hocon/compose.conf:/etc/hhs/cluster.conf:ro
      - identity:/identity:ro
      - two-data:/data
    restart: unless-stopped
    stop_grace_period: 60s
    healthcheck: *ready

  three:
    image: hhs-actors
    depends_on: *after
    command: ["serve", "--data", "/data", "--config", "/etc/hhs/cluster.conf", "--cluster", "three:4053", "--listen", "ws://0.0.0.0:4000", "--health", "4080"]
    environment: *secrets
    ports:
      - "127.0.0.1:4003:4000"
    volumes:
      - ./hocon/compose.conf:/etc/hhs/cluster.conf:ro
      - identity:/identity:ro
      - three-data:/data
    restart: unless-stopped
    stop_grace_period: 60s
    healthcheck: *ready

volumes:
  identity:
  db-data:
  one-data:
  two-data:
  three-data:
