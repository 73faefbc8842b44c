# docker compose up --build, then open http://localhost:8080 and sign up.
# The processes may start in any order. Only the gateway's port is published.
name: microblog

services:
  gateway:
    build: &build {context: ../.., dockerfile: examples/microblog/Dockerfile}
    command: gateway
    stop_grace_period: 30s
    restart: unless-stopped
    ports: ["127.0.0.1:8080:8080"]
    environment:
      EXAMPLE_NODE: gateway
      EXAMPLE_HOST: gateway
      EXAMPLE_LISTEN: 0.0.0.0
      EXAMPLE_MEMBERS: &members n1=n1:7000,n2=n2:7000,n3=n3:7000

  n1:
    build: *build
    command: instance
    stop_grace_period: 45s # Draining can take longer than the default of 10 seconds.
    restart: unless-stopped
    volumes: ["n1:/data"]
    environment:
      EXAMPLE_NODE: n1
      EXAMPLE_MEMBERS: *members
      EXAMPLE_KAFKA: kafka:9092
      EXAMPLE_DATABASES: &databases >-
        jdbc:postgresql://db1/postgres?user=postgres&password=microblog
        jdbc:postgresql://db2/postgres?user=postgres&password=microblog

  n2:
    build: *build
    command: instance
    stop_grace_period: 45s
    restart: unless-stopped
    volumes: ["n2:/data"]
    environment:
      EXAMPLE_NODE: n2
      EXAMPLE_MEMBERS: *members
      EXAMPLE_KAFKA: kafka:9092
      EXAMPLE_DATABASES: *databases

  n3:
    build: *build
    command: instance
    stop_grace_period: 45s
    restart: unless-stopped
    volumes: ["n3:/data"]
    environment:
      EXAMPLE_NODE: n3
      EXAMPLE_MEMBERS: *members
      EXAMPLE_KAFKA: kafka:9092
      EXAMPLE_DATABASES: *databases

  db1:
    image: postgres:17
    restart: unless-stopped
    volumes: ["db1:/var/lib/postgresql/data"]
    environment: {POSTGRES_PASSWORD: microblog}

  db2:
    image: postgres:17
    restart: unless-stopped
    volumes: ["db2:/var/lib/postgresql/data"]
    environment: {POSTGRES_PASSWORD: microblog}

  kafka:
    image: apache/kafka:4.4.0
    restart: unless-stopped
    volumes: ["kafka:/var/lib/kafka/data"]
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@localhost:9093
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1
      KAFKA_LOG_DIRS: /var/lib/kafka/data

volumes: {n1: {}, n2: {}, n3: {}, db1: {}, db2: {}, kafka: {}}
