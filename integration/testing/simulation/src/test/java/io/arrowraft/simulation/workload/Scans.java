package io.arrowraft.simulation.workload;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.txn.TransactionalReader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Utilities for scanning a whole range page by page. */
public final class Scans {
  private Scans() {}

  /** Returns all pairs in [start, end) that are visible to {@code reader}. */
  public static CompletableFuture<List<KeyValue>> all(
      TransactionalReader reader, Bytes start, Bytes end, int pageRows) {
    return more(reader, start, end, pageRows, new ArrayList<>());
  }

  private static CompletableFuture<List<KeyValue>> more(
      TransactionalReader reader, Bytes start, Bytes end, int pageRows, List<KeyValue> found) {
    return reader
        .scan(start, end, pageRows)
        .thenCompose(
            (ScanPage page) -> {
              found.addAll(page.pairs());
              return page.continuation().isEmpty()
                  ? CompletableFuture.completedFuture(found)
                  : more(reader, page.continuation().get(), end, pageRows, found);
            });
  }
}
