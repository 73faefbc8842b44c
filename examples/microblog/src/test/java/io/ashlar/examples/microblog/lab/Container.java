package io.ashlar.examples.microblog.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A container of the application, as one of the deployment files describes it. */
record Container(
    String host, String argument, Map<String, String> environment, List<String> probes) {
  static List<Container> ofCompose() throws IOException {
    List<Container> containers = new ArrayList<>();
    for (var service :
        parse(Files.readString(Path.of("compose.yaml"))).at("/0/services").properties()) {
      JsonNode settings = service.getValue();
      if (settings.has("build")) {
        containers.add(
            new Container(
                service.getKey(),
                settings.get("command").asString(),
                strings(settings.get("environment")),
                List.of()));
      }
    }
    return containers;
  }

  /** Returns the pods of all StatefulSets, with the secret for TLS in another folder. */
  static List<Container> ofKubernetes(Path tls) throws IOException {
    JsonNode objects =
        parse(
            Files.readString(Path.of("kubernetes.yaml"))
                .replace("/etc/microblog/tls", tls.toString()));
    Map<String, JsonNode> sources = new HashMap<>();
    List<Container> pods = new ArrayList<>();
    for (JsonNode object : objects) {
      String name = object.at("/metadata/name").asString();
      sources.putIfAbsent(name, object.has("data") ? object.get("data") : object.get("stringData"));
      for (int ordinal = 0; ordinal < object.at("/spec/replicas").asInt(); ordinal++) {
        pods.add(pod(name + "-" + ordinal, object.get("spec"), sources));
      }
    }
    return pods;
  }

  private static Container pod(String name, JsonNode set, Map<String, JsonNode> sources) {
    JsonNode container = set.at("/template/spec/containers/0");
    String host = name + "." + set.get("serviceName").asString();
    Map<String, String> environment = new HashMap<>();
    container
        .get("envFrom")
        .findValuesAsString("name")
        .forEach(source -> environment.putAll(strings(sources.get(source))));
    for (JsonNode variable : container.get("env")) {
      boolean isName =
          variable.at("/valueFrom/fieldRef/fieldPath").asString().equals("metadata.name");
      environment.put(
          variable.get("name").asString(),
          isName ? name : variable.get("value").asString().replace("$(EXAMPLE_NODE)", name));
    }
    List<String> probes =
        container.findValues("httpGet").stream()
            .map(get ->
                get.get("scheme").asString()
                    + "://"
                    + host
                    + ":"
                    + get.get("port")
                    + get.get("path").asString())
            .toList();
    return new Container(host, container.at("/args/0").asString(), environment, probes);
  }

  /** Returns the Dockerfile's arguments for {@code java}, with the class path of this JVM. */
  List<String> javaArguments() throws IOException {
    List<String> words = new ArrayList<>();
    parse(Files.readString(Path.of("Dockerfile")).replaceFirst("(?s).*ENTRYPOINT (.*?]).*", "$1"))
        .get(0)
        .forEach(word ->
            words.add(
                word.asString().replace("/app/lib/*", System.getProperty("java.class.path"))));
    words.add(argument);
    return words.subList(1, words.size());
  }

  static JsonNode parse(String yaml) {
    List<Object> documents = new ArrayList<>();
    new Load(LoadSettings.builder().build()).loadAllFromString(yaml).forEach(documents::add);
    return new JsonMapper().valueToTree(documents);
  }

  private static Map<String, String> strings(JsonNode map) {
    return map.properties().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().asString()));
  }
}
