# A cluster of three nodes that are one peer, their database, and a tracker: HHS_DB_PASSWORD=... docker compose up --build
# Peers use any of 127.0.0.1:4001, 4002 and 4003. See docs/internals/cluster-details.md, and try:
#   docker compose exec one hhs create set shopping --data /data --element bread     # shows the set's id
#   docker compose exec two hhs show SET_ID --data /data
#   docker compose exec two hhs cluster status --data /data
#   docker compose stop one                                                          # its objects are handed over first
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
      test: ["CMD", "pg_isready", "--username", "hhs", "--dbname", "hhs"]
      interval: 5s
      timeout: 3s
      retries: 5
      start_period: 30s

  tracker:
    image: hhs-actors
    depends_on:
      identity:
        condition: service_completed_successfully   # which builds the image
    command: ["tracker", "--data", "/data", "--listen", "ws://0.0.0.0:4433", "--health", "4080"]
    volumes:
      - tracker-data:/data
    restart: unless-stopped
    healthcheck: &ready
      # Ready is who is up in the cluster and can write. The image has no HTTP client but the shell.
      test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/4080 && printf 'GET /health/ready HTTP/1.0\\r\\n\\r\\n' >&3 && head -1 <&3 | grep -q ' 200 '"]
      interval: 10s
      timeout: 3s
      retries: 3
      start_period: 30s

  one:
    image: hhs-actors
    depends_on: &after
      identity:
        condition: service_completed_successfully
      db:
        condition: service_healthy
      tracker:
        condition: service_started
    command: ["serve", "--data", "/data", "--config", "/etc/hhs/cluster.conf", "--cluster", "one:4053", "--listen", "ws://0.0.0.0:4000", "--announce", "ws://one:4000", "--health", "4080"]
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
    healthcheck: *ready

  two:
    image: hhs-actors
    depends_on: *after
    command: ["serve", "--data", "/data", "--config", "/etc/hhs/cluster.conf", "--cluster", "two:4053", "--listen", "ws://0.0.0.0:4000", "--announce", "ws://two:4000", "--health", "4080"]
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
    command: ["serve", "--data", "/data", "--config", "/etc/hhs/cluster.conf", "--cluster", "three:4053", "--listen", "ws://0.0.0.0:4000", "--announce", "ws://three:4000", "--health", "4080"]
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
  tracker-data:
  one-data:
  two-data:
  three-data:
