package io.ashlar.kv.examples;

// snippet: program
import io.ashlar.kv.KvNode;
import io.ashlar.network.Cluster;

class Greetings {
  public static void main(String[] arguments) {
    String members = arguments[0]; // ada=localhost:4701,bob=localhost:4702,cyd=localhost:4703
    try (KvNode ada = KvNode.builder(Cluster.of("ada", members)).build();
        KvNode bob = KvNode.builder(Cluster.of("bob", members)).build();
        KvNode cyd = KvNode.builder(Cluster.of("cyd", members)).build()) {
      ada.bucket("greetings", String.class, String.class).put("fr", "salut");
      bob.bucket("greetings", String.class, String.class).put("fr", "bonjour");
      System.out.println(cyd.bucket("greetings", String.class, String.class).get("fr")); // bonjour
    }
  }
}
// end
