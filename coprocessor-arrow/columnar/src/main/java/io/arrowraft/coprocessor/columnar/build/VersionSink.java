package io.arrowraft.coprocessor.columnar.build;

import io.arrowraft.coprocessor.columnar.delta.Change;
import io.arrowraft.keys.Bytes;

/** Receives the newest version of each key in a range, in key order. */
public interface VersionSink {
  /**
   * Receives the next key.
   *
   * @param version a put or a delete
   * @return false if the sink accepts neither this key nor any later one
   */
  boolean add(Bytes key, Change version);
}
