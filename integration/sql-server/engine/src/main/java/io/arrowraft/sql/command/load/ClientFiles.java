package io.arrowraft.sql.command.load;

import io.arrowraft.sql.error.SqlError;

/** Transfers files from a session's client. Failures are {@code SqlException}s. */
@FunctionalInterface
public interface ClientFiles {
  ClientFiles DISABLED =
      name -> {
        throw SqlError.LOCAL_FILES_DISABLED.exception(
            "Loading local data is disabled in the client. Enable it, for example with --local-infile or allowLoadLocalInfile=true.");
      };

  /** A file that is being received. */
  interface Transfer extends AutoCloseable {
    /** Returns the next bytes, or an empty array on every call after the last ones. */
    byte[] next();

    /** Discards the rest of the file. */
    @Override
    void close();
  }

  Transfer open(String name);
}
