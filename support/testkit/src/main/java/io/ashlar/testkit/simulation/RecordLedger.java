package io.ashlar.testkit.simulation;

import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The ledger of acknowledged records and of the nodes that hold a durable, intact copy of each.
 *
 * <p>The test must update the ledger whenever the system acknowledges, replicates, repairs or
 * deletes a record. The injector consults the ledger before it destroys a replica, and then removes
 * that replica from it. This lookup takes time linear in the number of records, but only disk
 * faults need it.
 */
public final class RecordLedger {
  private final Simulation simulation;
  private final Map<String, BitSet> copies = new LinkedHashMap<>();

  RecordLedger(Simulation simulation) {
    this.simulation = simulation;
  }

  /**
   * Registers an acknowledged record.
   *
   * @param record a name that identifies the record. Registering the same name again adds replicas
   * @param holders the names of the nodes that hold it durably
   */
  public void acknowledged(String record, Collection<String> holders) {
    BitSet nodes = copies.computeIfAbsent(record, name -> new BitSet());
    for (String holder : holders) {
      nodes.set(simulation.node(holder).index());
    }
  }

  /**
   * Registers another replica of a record. Does nothing if the record is not in the ledger.
   *
   * @param record its name
   * @param holder the name of the node that holds it durably now
   */
  public void copied(String record, String holder) {
    BitSet nodes = copies.get(record);
    if (nodes != null) {
      nodes.set(simulation.node(holder).index());
    }
  }

  /**
   * Removes a record: it was deleted, or is part of a snapshot with a name of its own.
   *
   * @param record its name
   */
  public void released(String record) {
    copies.remove(record);
  }

  /**
   * Returns the nodes that hold an intact copy of a record.
   *
   * @param record its name
   * @return names of nodes in the order they were added, none if the record is unknown
   */
  public List<String> holders(String record) {
    return copies.getOrDefault(record, new BitSet()).stream()
        .mapToObj(simulation::nodeName)
        .toList();
  }

  /** Whether each record would keep this many copies if this node's were destroyed. */
  boolean canLose(SimulatedNode node, int minIntactReplicas) {
    for (BitSet nodes : copies.values()) {
      if (nodes.get(node.index()) && nodes.cardinality() - 1 < minIntactReplicas) {
        return false;
      }
    }
    return true;
  }

  /** Removes the node from the holders of every record. */
  void lose(SimulatedNode node) {
    copies.values().forEach(nodes -> nodes.clear(node.index()));
  }
}
