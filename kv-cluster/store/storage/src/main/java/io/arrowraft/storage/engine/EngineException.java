package io.arrowraft.storage.engine;

import io.arrowraft.runtime.NodeFailure;
import java.util.Objects;

/**
 * Thrown when an engine operation fails. The {@link Kind} determines how the caller should react.
 */
public sealed class EngineException extends RuntimeException implements NodeFailure
    permits CorruptDataException {
  private static final long serialVersionUID = 1L;

  /** The category of failure. */
  public enum Kind {
    /** The engine, snapshot or iterator is closed or closing: stop using it. */
    CLOSED,
    /** Stored data is corrupt: stop serving this replica. */
    CORRUPTION,
    /** Synced data is missing from a node's directory: the node must not start with its old id. */
    DATA_LOST,
    /** A disk read, write or sync failed: stop the node. */
    IO,
    /**
     * A file could not be staged for ingestion. The engine is intact; the upload can be retried.
     */
    STAGING,
    /** The device has no free space: stop writing. */
    DISK_FULL,
    /** Another process, or another part of this one, has the directory open. */
    IN_USE,
    /** The directory belongs to another format version, cluster or node. */
    FOREIGN_DIRECTORY,
    /** Readers were still open when the deadline of close() passed. */
    BUSY;

    /** Returns the action an operator should take, or an empty string if there is none. */
    public String remedy() {
      return switch (this) {
        case IO ->
            "check the system log for disk errors; replace the disk if there are any, otherwise"
                + " restart the node";
        case DISK_FULL ->
            "free up space on the disk that holds this directory, then restart the node";
        case CORRUPTION ->
            "restart the node so that corrupt replicas are restored from other nodes; if it fails"
                + " with the same error, remove it from the cluster and start it with an empty"
                + " directory";
        case DATA_LOST ->
            "if the files were only moved, put them back. Otherwise replace this node. For a store,"
                + " start a new one with an empty directory (`arrowraft store add` if the cluster"
                + " was started with `up`), then run `arrowraft store drain ID`. For a PD member,"
                + " look up its name with `arrowraft ctl member`, run `arrowraft ctl member delete"
                + " NAME`, remove its directory and start it with --join (or restart `up`)";
        case IN_USE, FOREIGN_DIRECTORY, BUSY, CLOSED, STAGING -> "";
      };
    }
  }

  private final Kind kind;

  public EngineException(Kind kind, String message) {
    this(kind, message, null);
  }

  public EngineException(Kind kind, String message, Throwable cause) {
    super(message, cause);
    this.kind = Objects.requireNonNull(kind, "kind");
  }

  public Kind kind() {
    return kind;
  }

  /** Returns true unless the engine was already closed or only a staged file is affected. */
  @Override
  public boolean isFatal() {
    return kind != Kind.CLOSED && kind != Kind.STAGING;
  }
}
