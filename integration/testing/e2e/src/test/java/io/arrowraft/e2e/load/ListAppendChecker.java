package io.arrowraft.e2e.load;

import io.arrowraft.e2e.load.DependencyGraph.Edge;
import io.arrowraft.e2e.load.DependencyGraph.Type;
import io.arrowraft.e2e.load.ListTransaction.Append;
import io.arrowraft.e2e.load.ListTransaction.Kind;
import io.arrowraft.e2e.load.ListTransaction.Outcome;
import io.arrowraft.e2e.load.ListTransaction.Read;
import io.arrowraft.e2e.load.ListTransaction.Step;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * Checks a list-append history for snapshot isolation with real-time order. The method and the
 * names of the anomalies are those of Elle (Kingsbury and Alvaro, VLDB 2020).
 *
 * <p>The final contents of a list give the order of its versions. Each transaction is two events,
 * its snapshot and its commit, and the history is valid if all events can be ordered:
 *
 * <ul>
 *   <li>A plain read occurs at the snapshot, and a locking read at the commit. It follows the
 *       commit of the version that it returned, and precedes the commit of the next version.
 *   <li>The commit of a version precedes the commit of the next writer, but not its snapshot. This
 *       permits the lost updates of MySQL's {@code REPEATABLE READ}.
 *   <li>An acknowledged commit precedes the snapshot of every transaction that was invoked later,
 *       unless that is a stale read.
 * </ul>
 *
 * <p>The plain reads of failed transactions are checked too.
 */
final class ListAppendChecker {
  record Anomaly(String name, String evidence) {}

  private final List<ListTransaction> history;
  private final Map<Long, List<Integer>> finalLists;
  private final Map<Append, Integer> writers = new HashMap<>();
  private final BitSet tookEffect = new BitSet();
  private final DependencyGraph graph;
  private final List<Anomaly> anomalies = new ArrayList<>();

  /** For each key and length, when a client first learned that the list has that length. */
  private final Map<Long, NavigableMap<Integer, Long>> knownSince = new HashMap<>();

  /**
   * Checks a history.
   *
   * @param finalLists all lists, read from one snapshot after the last transaction completed
   */
  ListAppendChecker(List<ListTransaction> transactions, Map<Long, List<Integer>> finalLists) {
    this.history =
        transactions.stream().sorted(Comparator.comparingLong(ListTransaction::completed)).toList();
    this.finalLists = finalLists;
    this.graph = new DependencyGraph(3 * history.size());
    for (int id = 0; id < history.size(); id++) {
      tookEffect.set(id, history.get(id).outcome() == Outcome.COMMITTED);
      for (Step step : history.get(id).steps()) {
        if (step instanceof Append append) {
          writers.put(append, id);
        }
      }
    }
    finalLists.forEach(this::checkVersions);
    if (anomalies.isEmpty()) {
      // Every element has one writer now.
      for (int id = 0; id < history.size(); id++) {
        checkSteps(id);
      }
      addRealTimeOrder();
      reportCycle(graph.findCycle());
    }
  }

  List<Anomaly> anomalies() {
    return anomalies;
  }

  /** Returns the number of transactions with an unknown outcome whose appends are visible. */
  long unknownThatTookEffect() {
    return tookEffect.stream().filter(id -> history.get(id).outcome() == Outcome.UNKNOWN).count();
  }

  private static int snapshot(int id) {
    return 3 * id;
  }

  private static int commit(int id) {
    return 3 * id + 1;
  }

  /** Returns the event of a client's receiving the outcome. */
  private static int completion(int id) {
    return 3 * id + 2;
  }

  private void checkVersions(long key, List<Integer> elements) {
    if (new HashSet<>(elements).size() < elements.size()) {
      anomalies.add(new Anomaly("duplicate append", "list " + key + " is " + elements));
    }
    Integer previous = null;
    for (int element : elements) {
      Integer writer = writers.get(new Append(key, element));
      if (writer == null) {
        anomalies.add(new Anomaly("unwritten element", element + " in list " + key));
        return;
      }
      if (history.get(writer).outcome() == Outcome.FAILED) {
        report("G1a", writer, key);
      }
      tookEffect.set(writer);
      if (previous != null && !previous.equals(writer)) {
        graph.add(commit(previous), commit(writer), Type.WW);
      }
      previous = writer;
    }
  }

  private void checkSteps(int id) {
    graph.add(snapshot(id), commit(id), Type.OWN);
    Map<Long, List<Integer>> appended = new HashMap<>();
    Map<Long, List<Integer>> snapshotReads = new HashMap<>();
    for (Step step : history.get(id).steps()) {
      List<Integer> own = appended.computeIfAbsent(step.key(), key -> new ArrayList<>());
      if (step instanceof Append append) {
        own.add(append.element());
        checkAppend(id, append, own);
      } else if (step instanceof Read read) {
        List<Integer> elements = read.elements();
        if (!own.isEmpty()) {
          // The position of its own appends already orders the transaction.
          int others = Math.max(0, elements.size() - own.size());
          if (!elements.subList(others, elements.size()).equals(own)) {
            report("internal", id, read.key());
          } else {
            checkPrefix(
                id, read.key(), tookEffect.get(id) ? elements : elements.subList(0, others));
          }
        } else if (!read.locking()
            && !snapshotReads.computeIfAbsent(read.key(), key -> elements).equals(elements)) {
          report("internal", id, read.key());
        } else if (checkPrefix(id, read.key(), elements)) {
          checkRead(id, read);
        }
      }
    }
  }

  private void checkAppend(int id, Append append, List<Integer> own) {
    if (!tookEffect.get(id)) {
      return;
    }
    List<Integer> order = finalList(append.key());
    int position = order.indexOf(append.element());
    if (position < 0) {
      report("lost append", id, append.key());
    } else if (own.size() > 1 && position < order.indexOf(own.get(own.size() - 2))) {
      report("internal", id, append.key());
    } else if (history.get(id).outcome() == Outcome.COMMITTED) {
      learn(id, append.key(), position + 1);
    }
  }

  private boolean checkPrefix(int id, long key, List<Integer> elements) {
    List<Integer> order = finalList(key);
    if (elements.size() <= order.size() && order.subList(0, elements.size()).equals(elements)) {
      return true;
    }
    boolean aborted =
        elements.stream()
            .map(element -> writers.get(new Append(key, element)))
            .anyMatch(writer -> writer != null && !tookEffect.get(writer));
    report(aborted ? "G1a" : "incompatible order", id, key);
    return false;
  }

  private void checkRead(int id, Read read) {
    long key = read.key();
    int length = read.elements().size();
    Integer writer = writerAt(key, length - 1);
    Integer overwriter = writerAt(key, length);
    if (writer != null && writer.equals(overwriter)) {
      report("G1b", id, key);
      return;
    }
    long invoked = history.get(id).invoked();
    if (history.get(id).kind() != Kind.STALE
        && lengths(key).tailMap(length, false).values().stream().anyMatch(time -> time < invoked)) {
      report("stale read", id, key);
      return;
    }
    learn(id, key, length);
    if (read.locking() && !tookEffect.get(id)) {
      // Only the commit verifies that the lock was not lost.
      return;
    }
    int event = read.locking() ? commit(id) : snapshot(id);
    if (writer != null) {
      graph.add(commit(writer), event, Type.WR);
    }
    if (overwriter != null && overwriter != id) {
      graph.add(event, commit(overwriter), Type.RW);
    }
  }

  /** Transactions are checked in the order of completion, so the first time is the earliest. */
  private void learn(int id, long key, int length) {
    lengths(key).putIfAbsent(length, history.get(id).completed());
  }

  private NavigableMap<Integer, Long> lengths(long key) {
    return knownSince.computeIfAbsent(key, absent -> new TreeMap<>());
  }

  /** Links the completions into a chain, which needs a linear number of edges. */
  private void addRealTimeOrder() {
    NavigableMap<Long, Integer> completedAt = new TreeMap<>();
    for (int id = 0; id < history.size(); id++) {
      ListTransaction transaction = history.get(id);
      if (id > 0) {
        graph.add(completion(id - 1), completion(id), Type.REALTIME);
      }
      if (transaction.outcome() == Outcome.COMMITTED) {
        graph.add(commit(id), completion(id), Type.REALTIME);
      }
      Map.Entry<Long, Integer> earlier = completedAt.lowerEntry(transaction.invoked());
      if (earlier != null && transaction.kind() == Kind.PESSIMISTIC) {
        graph.add(completion(earlier.getValue()), snapshot(id), Type.REALTIME);
      }
      completedAt.put(transaction.completed(), id);
    }
  }

  private void reportCycle(List<Edge> cycle) {
    if (cycle.isEmpty()) {
      return;
    }
    List<Type> types = cycle.stream().map(Edge::type).toList();
    String name =
        switch (Collections.frequency(types, Type.RW)) {
          case 0 -> types.contains(Type.WR) ? "G1c" : "G0";
          case 1 -> "G-single";
          default ->
              types.contains(Type.WR) || types.contains(Type.WW) || types.contains(Type.REALTIME)
                  ? "G-nonadjacent"
                  : "G2-item";
        };
    StringJoiner evidence = new StringJoiner("\n", "\n", "");
    for (Edge edge : cycle) {
      int id = edge.from() / 3;
      if (edge.type() != Type.OWN && edge.from() != completion(id)) {
        evidence.add(history.get(id) + " precedes the next by " + edge.type());
      }
    }
    anomalies.add(
        new Anomaly(
            name + (types.contains(Type.REALTIME) ? "-realtime" : ""), evidence.toString()));
  }

  private List<Integer> finalList(long key) {
    return finalLists.getOrDefault(key, List.of());
  }

  private Integer writerAt(long key, int position) {
    List<Integer> order = finalList(key);
    return position < 0 || position >= order.size()
        ? null
        : writers.get(new Append(key, order.get(position)));
  }

  private void report(String name, int id, long key) {
    anomalies.add(
        new Anomaly(
            name, "%s, and list %d ends as %s".formatted(history.get(id), key, finalList(key))));
  }
}
