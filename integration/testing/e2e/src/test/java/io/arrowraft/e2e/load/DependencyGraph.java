package io.arrowraft.e2e.load;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A directed graph of events, in which an edge states that one event must precede another. */
final class DependencyGraph {
  enum Type {
    /** A transaction begins before it commits. */
    OWN,
    /** The target appended the element that follows the source's. */
    WW,
    /** The target read the source's append. */
    WR,
    /** The target appended the first element that the source did not read. */
    RW,
    /** The source completed before the target was invoked. */
    REALTIME
  }

  record Edge(int from, int to, Type type) {}

  private final List<List<Edge>> incoming = new ArrayList<>();

  DependencyGraph(int events) {
    for (int event = 0; event < events; event++) {
      incoming.add(new ArrayList<>());
    }
  }

  void add(int from, int to, Type type) {
    incoming.get(to).add(new Edge(from, to, type));
  }

  /** Returns a short cycle, or an empty list if the graph is acyclic. Takes linear time. */
  List<Edge> findCycle() {
    boolean[] visited = new boolean[incoming.size()];
    boolean[] onPath = new boolean[incoming.size()];
    int[] nextEdge = new int[incoming.size()];
    // A path can be as long as the history, so the depth-first search has its own stack.
    Deque<Integer> path = new ArrayDeque<>();
    for (int root = 0; root < incoming.size(); root++) {
      path.push(root);
      while (!path.isEmpty()) {
        int event = path.peek();
        visited[event] = true;
        onPath[event] = nextEdge[event] < incoming.get(event).size();
        if (!onPath[event]) {
          path.pop();
          continue;
        }
        int earlier = incoming.get(event).get(nextEdge[event]++).from();
        if (onPath[earlier]) {
          return shortestCycleThrough(earlier);
        }
        if (!visited[earlier]) {
          path.push(earlier);
        }
      }
    }
    return List.of();
  }

  private List<Edge> shortestCycleThrough(int start) {
    Map<Integer, Edge> towardStart = new HashMap<>();
    Deque<Integer> open = new ArrayDeque<>(List.of(start));
    while (!towardStart.containsKey(start)) {
      for (Edge edge : incoming.get(open.remove())) {
        if (towardStart.putIfAbsent(edge.from(), edge) == null) {
          open.add(edge.from());
        }
      }
    }
    List<Edge> cycle = new ArrayList<>();
    int event = start;
    do {
      Edge edge = towardStart.get(event);
      cycle.add(edge);
      event = edge.to();
    } while (event != start);
    return cycle;
  }
}
