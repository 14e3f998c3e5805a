package io.arrowraft.storage.rocks;

import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.EngineException;
import io.arrowraft.storage.engine.WouldBlockException;
import java.io.IOException;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Translates RocksDB status codes to {@link EngineException}s. */
final class RocksErrors {
  private RocksErrors() {}

  static EngineException translate(String action, RocksDBException cause) {
    EngineException.Kind kind = kind(cause.getStatus());
    String message = "Error " + action + ": " + cause.getMessage();
    return kind == EngineException.Kind.CORRUPTION
        ? CorruptDataException.withoutLocation(message, cause)
        : new EngineException(kind, message, cause);
  }

  /** Translates the failure of a read, attributing any corruption to the given key range. */
  static RuntimeException translate(
      String action, CorruptDataException.CorruptRange read, RocksDBException cause) {
    if (cause.getStatus() != null && cause.getStatus().getCode() == Status.Code.Incomplete) {
      return new WouldBlockException();
    }
    EngineException.Kind kind = kind(cause.getStatus());
    String message = "Error " + action + ": " + cause.getMessage();
    return kind == EngineException.Kind.CORRUPTION
        ? CorruptDataException.at(read, message, cause)
        : new EngineException(kind, message, cause);
  }

  static EngineException translate(String action, IOException cause) {
    boolean full = String.valueOf(cause.getMessage()).contains("No space left");
    return new EngineException(
        full ? EngineException.Kind.DISK_FULL : EngineException.Kind.IO,
        "Error " + action + ": " + cause,
        cause);
  }

  private static EngineException.Kind kind(Status status) {
    if (status == null) {
      return EngineException.Kind.IO;
    }
    if (status.getSubCode() == Status.SubCode.NoSpace) {
      return EngineException.Kind.DISK_FULL;
    }
    return switch (status.getCode()) {
      case Corruption -> EngineException.Kind.CORRUPTION;
      case ShutdownInProgress -> EngineException.Kind.CLOSED;
      default -> EngineException.Kind.IO;
    };
  }
}
