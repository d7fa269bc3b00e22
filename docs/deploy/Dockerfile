# Builds an image with an AOT cache from an executable jar. See docs/production/deployment.md.
# docs/reference/jvm.md explains the JVM flags, and those that both commands must share.
FROM eclipse-temurin:25-jre
ARG JAR
ARG TRAINING_ARGS=""
RUN --mount=type=bind,source=${JAR},target=/tmp/app.jar \
    java -Djarmode=tools -jar /tmp/app.jar extract --destination /app
WORKDIR /app
# Without a network, the training run cannot reach a real database.
RUN --network=none --mount=type=tmpfs,target=/tmp \
    java -Xmx768m -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:AOTCacheOutput=app.aot \
    -Dspring.context.exit=onRefresh -jar app.jar ${TRAINING_ARGS}
CMD ["java", "-XX:AOTCache=app.aot", "-Xms128m", "-XX:+ExitOnOutOfMemoryError", "-XX:MaxRAMPercentage=60", "-jar", "app.jar"]
