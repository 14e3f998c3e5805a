package io.arrowraft.catalog.record;

import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TransactionalReader;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;

/**
 * Stores the commit markers of the streams that write to a table. A marker records the last batch
 * that a stream has committed to the table; its value is defined by the writer. Markers are keyed
 * by table id, so every operation that moves the table to another id or removes it must do the same
 * to its markers.
 */
public final class StreamMarkers {

  /** Distinguishes the markers of applications from those of streams, whose ids are UUIDs. */
  private static final String APPLICATION = "txn:";

  private StreamMarkers() {}

  /** Reads all stream commit markers of a table, by stream id. */
  public static CompletableFuture<Map<String, Bytes>> read(
      TransactionalReader reader, long tableId) {
    return PrefixScan.pairs(reader, MetaKeys.streamMarkers(tableId))
        .thenApply(
            pairs -> {
              Map<String, Bytes> markers = new TreeMap<>();
              pairs.forEach(pair -> markers.put(MetaKeys.streamOf(pair.key()), pair.value()));
              return markers;
            });
  }

  /** Adds stream commit markers to a table. */
  public static void write(
      OptimisticTransaction transaction, long tableId, Map<String, Bytes> markers) {
    markers.forEach(
        (stream, marker) -> transaction.put(MetaKeys.streamMarker(tableId, stream), marker));
  }

  /** Deletes all stream commit markers of a table and returns them. */
  public static CompletableFuture<Map<String, Bytes>> remove(
      OptimisticTransaction transaction, long tableId) {
    return read(transaction, tableId)
        .thenApply(
            markers -> {
              markers
                  .keySet()
                  .forEach(stream -> transaction.delete(MetaKeys.streamMarker(tableId, stream)));
              return markers;
            });
  }

  /**
   * Returns the stream id of an application that numbers its own writes. Its markers must increase
   * in byte order.
   */
  public static String ofApplication(String applicationId) {
    return APPLICATION + applicationId;
  }

  /**
   * Moves the markers of a table to the id that replaces it. The new id may already have the marker
   * of the application that staged its rows; the greater of the two is kept.
   *
   * @param withStreams whether to move all markers, and not only those of applications
   */
  public static CompletableFuture<Void> move(
      OptimisticTransaction transaction, long fromId, long toId, boolean withStreams) {
    return remove(transaction, fromId)
        .thenCompose(
            old ->
                read(transaction, toId)
                    .thenAccept(
                        markers -> {
                          old.forEach(
                              (stream, marker) -> {
                                if (withStreams || stream.startsWith(APPLICATION)) {
                                  markers.merge(
                                      stream, marker, BinaryOperator.maxBy(Bytes::compareTo));
                                }
                              });
                          write(transaction, toId, markers);
                        }));
  }
}
