package io.arrowraft.spark.changelog.reader;

import java.io.Serializable;

/** Opens readers of a table's changes. Serialized and sent to executors. */
public interface ChangeSource extends Serializable {
  ChangePages open(ChangeTask task);
}
