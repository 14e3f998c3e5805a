package io.arrowraft.bench;

import java.util.Locale;

/**
 * The results of one load run.
 *
 * @param operation put or get
 * @param clients the number of closed-loop client threads
 * @param perSecond operations per second
 * @param p50Micros the median latency
 * @param p99Micros the 99th percentile latency
 * @param cpuMicros CPU time of the whole process per operation, including the clients; if the
 *     stores are separate processes, only their CPU time
 * @param syncs log syncs of all replicas per operation; negative if unknown
 */
record LoadResult(
    String operation,
    int clients,
    double perSecond,
    long p50Micros,
    long p99Micros,
    double cpuMicros,
    double syncs) {
  private static final String MARK = "FIGURES";

  /** Encodes the results as one line for the parent process, which prints the table. */
  String encode() {
    return String.format(
        Locale.ROOT,
        "%s %s %d %f %d %d %f %f",
        MARK,
        operation,
        clients,
        perSecond,
        p50Micros,
        p99Micros,
        cpuMicros,
        syncs);
  }

  /** Returns a copy that is marked as measured before the JVMs were warm. */
  LoadResult cold() {
    return new LoadResult(
        "cold-" + operation, clients, perSecond, p50Micros, p99Micros, cpuMicros, syncs);
  }

  static boolean isEncoded(String line) {
    return line.startsWith(MARK + " ");
  }

  static LoadResult decode(String line) {
    String[] parts = line.split(" ", -1);
    return new LoadResult(
        parts[1],
        Integer.parseInt(parts[2]),
        Double.parseDouble(parts[3]),
        Long.parseLong(parts[4]),
        Long.parseLong(parts[5]),
        Double.parseDouble(parts[6]),
        Double.parseDouble(parts[7]));
  }
}
