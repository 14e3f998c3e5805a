package io.arrowraft.spark.planner.columnar;

import io.arrowraft.coprocessor.read.TableReader;
import java.io.Serializable;

/** Opens readers of record batches for tasks. Serialized and sent to executors. */
public interface BatchSource extends Serializable {
  TableReader open(ReadTask task);
}
