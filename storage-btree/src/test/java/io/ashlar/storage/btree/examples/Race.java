package io.ashlar.storage.btree.examples;

// snippet: race
import io.ashlar.storage.btree.map.BPlusTreeMap;

class Race {
  public static void main(String[] arguments) {
    BPlusTreeMap<Integer, String> finishers = new BPlusTreeMap<>();
    finishers.put(310, "Ann"); // seconds
    finishers.put(290, "Bob");
    finishers.put(450, "Cem");
    System.out.println(finishers.countRange(0, 400)); // 2
    System.out.println(finishers.select(finishers.size() / 2)); // the median: 310=Ann
  }
}
// end
