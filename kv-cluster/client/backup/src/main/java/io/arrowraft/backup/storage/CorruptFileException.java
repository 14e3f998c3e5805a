package io.arrowraft.backup.storage;

import java.io.IOException;

/** Thrown when an encrypted file was modified, truncated or stored under another name. */
public final class CorruptFileException extends IOException {
  private static final long serialVersionUID = 1L;

  CorruptFileException(String file, Throwable cause) {
    super(file + " is corrupt: it was modified, truncated or replaced with another file", cause);
  }
}
