# Build it from the root of the repository: docker build -f examples/microblog/Dockerfile .
FROM eclipse-temurin:25-jdk AS build
WORKDIR /source
COPY . .
RUN ./mvnw -q -B -Pstart -Dmaven.test.skip package -pl examples/microblog -am \
    && cp examples/microblog/target/ashlar-examples-microblog-*.jar examples/microblog/target/lib

FROM eclipse-temurin:25-jre
COPY --from=build /source/examples/microblog/target/lib /app/lib
RUN useradd --uid 10001 microblog && install -d -o microblog /data
USER 10001
ENV EXAMPLE_DIRECTORY=/data
# The argument is "instance" or "gateway". README.md lists the environment variables.
ENTRYPOINT ["java", "-Xmx512m", "-XX:+ExitOnOutOfMemoryError", "-cp", "/app/lib/*", "io.ashlar.examples.microblog.Demo"]
CMD ["instance"]
