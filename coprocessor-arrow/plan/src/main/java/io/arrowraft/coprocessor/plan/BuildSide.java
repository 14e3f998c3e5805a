package io.arrowraft.coprocessor.plan;

import io.arrowraft.keys.Bytes;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The rows from which a {@link PlanStep.HashJoin} builds its hash table. A store keeps the table
 * for a few seconds, so that the requests for its other regions can omit the rows.
 *
 * @param id identifies the rows. It must be unpredictable, because any request that has the id can
 *     read them
 * @param types the types of the columns, all scalar
 * @param keys the indexes of the key columns
 * @param rows in the format of the engine's {@code BuildRowsCodec}; empty if omitted
 */
public record BuildSide(UUID id, List<DataType> types, List<Integer> keys, Optional<Bytes> rows) {
  /** Maximum number of rows that a plan can carry in one build side. */
  public static final int ROWS_MAX = 1 << 20;

  public BuildSide {
    types = List.copyOf(types);
    keys = List.copyOf(keys);
  }

  public BuildSide withRows(Optional<Bytes> other) {
    return new BuildSide(id, types, keys, other);
  }

  /** Returns the size of the encoded rows in bytes, or 0 if they are omitted. */
  public int bytes() {
    return rows.map(Bytes::length).orElse(0);
  }

  /** Omits the id and the rows, so that logs contain neither. */
  @Override
  public String toString() {
    return "BuildSide" + types;
  }
}
