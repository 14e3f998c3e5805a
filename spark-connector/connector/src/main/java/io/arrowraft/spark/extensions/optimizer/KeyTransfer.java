package io.arrowraft.spark.extensions.optimizer;

import io.arrowraft.spark.planner.optimizer.KeyLineage;
import io.arrowraft.spark.planner.scan.JoinFilter;
import io.arrowraft.spark.planner.scan.JoinKeySource;
import io.arrowraft.spark.planner.scan.JoinSide;
import io.arrowraft.spark.planner.scan.TikvScan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses which scans of a query send their join keys to which other scans. This is the forward
 * pass of predicate transfer (Yang et al., CIDR 2024). Keys flow from smaller scans to larger ones,
 * and a scan sends only the keys that remain after applying the filters it has received:
 *
 * <pre>customer (of one segment) -- c_custkey --&gt; orders -- o_orderkey --&gt; lineitem</pre>
 *
 * <p>Scans are compared by identity, because the scans of a self-join are equal.
 */
final class KeyTransfer {
  /**
   * Maximum number of join filters on one scan. Each filter costs an extra read, and further
   * filters remove few rows.
   */
  private static final int FILTERS_PER_SCAN = 3;

  private record Edge(Node source, int from, int to, boolean applied) {}

  private static final class Node {
    final TikvScan scan;
    final Set<Edge> incoming = new LinkedHashSet<>();
    final Map<Integer, JoinKeySource> keys = new HashMap<>();

    /** The scan with its join filters, or null until they are chosen. */
    TikvScan filtered;

    /** The scan with only the filters that also apply to the rows that it returns to Spark. */
    TikvScan planned;

    Node(TikvScan scan) {
      this.scan = scan;
    }
  }

  private final IdentityHashMap<TikvScan, Node> nodes = new IdentityHashMap<>();
  private final List<Node> open = new ArrayList<>();
  private final List<Node> processed = new ArrayList<>();

  /**
   * Records that rows of {@code target} are needed only if {@code source} has their key.
   *
   * @param applied false if the filter may only narrow the keys that the target sends
   */
  void allow(KeyLineage.Origin source, KeyLineage.Origin target, boolean applied) {
    Node sender = node(source.scan());
    node(target.scan())
        .incoming
        .add(new Edge(sender, source.position(), target.position(), applied));
  }

  private Node node(TikvScan scan) {
    if (!nodes.containsKey(scan)) {
      nodes.put(scan, new Node(scan));
      open.add(nodes.get(scan));
    }
    return nodes.get(scan);
  }

  /**
   * Chooses the filters once all edges are known. Among scans of equal size, those that are
   * filtered or selective come first.
   */
  void choose() {
    Comparator<Node> order =
        Comparator.<Node>comparingLong(node -> node.scan.joinSide().rows())
            .thenComparing(node -> worthwhile(node).isEmpty())
            .thenComparing(node -> !node.scan.filteredBy(List.of()).joinSide().isSelective());
    while (!open.isEmpty()) {
      Node smallest = Collections.min(open, order);
      Node next = aggregationToFilter(smallest).orElse(smallest);
      List<Edge> edges = worthwhile(next);
      next.filtered = next.scan.filteredBy(edges.stream().map(KeyTransfer::filter).toList());
      next.planned =
          next.scan.filteredBy(
              edges.stream().filter(Edge::applied).map(KeyTransfer::filter).toList());
      open.remove(next);
      processed.add(next);
    }
  }

  /**
   * Returns a larger scan with HAVING that can filter a scan which nothing else filters. Such a
   * scan reads many rows, but usually returns few.
   */
  private Optional<Node> aggregationToFilter(Node target) {
    JoinSide side = target.scan.filteredBy(List.of()).joinSide();
    return side.isSelective() || !side.isWorthFiltering() || !worthwhile(target).isEmpty()
        ? Optional.empty()
        : target.incoming.stream()
            .map(Edge::source)
            .filter(source -> source.filtered == null && source.scan.joinSide().filtersGroups())
            .findFirst();
  }

  /**
   * Returns the incoming edges that are worth turning into join filters. The most recently
   * processed source scans come first, because their keys have passed the most filters.
   */
  private List<Edge> worthwhile(Node target) {
    return target.incoming.stream()
        .filter(edge -> edge.source().filtered != null)
        .filter(
            edge ->
                edge.source()
                    .filtered
                    .joinSide()
                    .isWorthSendingTo(target.scan.joinSide(), edge.to()))
        .sorted(Comparator.comparingInt(edge -> -processed.indexOf(edge.source())))
        .limit(FILTERS_PER_SCAN)
        .toList();
  }

  private static JoinFilter filter(Edge edge) {
    Node source = edge.source();
    return new JoinFilter(
        edge.to(), source.keys.computeIfAbsent(edge.from(), source.filtered.joinSide()::keys));
  }

  /**
   * Returns a scan with its chosen join filters. A small scan is returned unfiltered; its filters
   * only narrow the keys that it sends to other scans.
   */
  TikvScan filtered(TikvScan scan) {
    return nodes.containsKey(scan) && scan.joinSide().isWorthFiltering()
        ? nodes.get(scan).planned
        : scan;
  }
}
