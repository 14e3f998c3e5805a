package io.arrowraft.coprocessor.columnar.build;

import io.arrowraft.coprocessor.columnar.delta.Change;
import io.arrowraft.keys.Bytes;

/** The receiver of the newest version of each key of a range, in key order. */
public interface VersionSink {
  /**
   * @param version a put or a delete
   * @return false if it takes neither this nor any further one
   */
  boolean add(Bytes key, Change version);
}
