package io.arrowraft.server.columnar;

import io.arrowraft.coprocessor.plan.TableScan;
import java.util.List;

/** Passes the columns of a removed replica's chunks to the replica that replaces it. */
@FunctionalInterface
public interface ChunkHandover {
  /**
   * Requests builds on the replacement. Must not block. If the request is lost, the next scan
   * starts the builds.
   *
   * @param tables for each table that had chunks, a scan of their columns
   */
  void handOver(long regionId, List<TableScan> tables);
}
