# Runs three instances of the sample application's jar on PostgreSQL. See docs/production/deployment.md.
# To see their HTTP ports, run: docker compose -f docs/deploy/compose.yaml ps
services:
  app:
    build:
      context: ../../sample-app/target
      dockerfile: ../../docs/deploy/Dockerfile
      args:
        JAR: sample-app-0.1.0-SNAPSHOT.jar
        # The sample trains on its embedded database, with a quorum as under the preset.
        TRAINING_ARGS: --sample.directory=/tmp/training --processhub.partition-tolerance.strategy=majority-quorum
    command: java -XX:AOTCache=app.aot -Xms128m -XX:+ExitOnOutOfMemoryError -XX:MaxRAMPercentage=60 -jar app.jar
    deploy: {replicas: 3}
    environment:
      PROCESSHUB_PRESET: database
      PROCESSHUB_DURABILITY_INITIALIZESCHEMA: always
      SPRING_DATASOURCE_URL: jdbc:postgresql://database/postgres
      SPRING_DATASOURCE_USERNAME: postgres
      SPRING_DATASOURCE_PASSWORD: sample
      SERVER_ADDRESS: 0.0.0.0
      SERVER_PORT: 8080
    ports: ["127.0.0.1::8080"]      # any free port; the member port is not published
    depends_on: [database]
    stop_grace_period: 120s
    mem_limit: 512m
  database:
    image: postgres:17
    environment: {POSTGRES_PASSWORD: sample}
