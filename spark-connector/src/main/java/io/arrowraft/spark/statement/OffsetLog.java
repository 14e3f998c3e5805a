package io.arrowraft.spark.statement;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.UUID;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;

/**
 * Reads fingerprints of micro-batches from a checkpoint's offset log. An entry holds the source
 * offsets and the time at which the batch was planned, and Spark never rewrites it. A replay
 * therefore has the same fingerprint, and a batch that is planned again has a different one, even
 * if its offsets are equal (those of the file source are only counters).
 *
 * <p>Reads the files because Spark's classes for the entries differ between versions.
 */
record OffsetLog(String checkpoint, Configuration hadoop) {
  long fingerprint(long batch) {
    Path entry = new Path(new Path(checkpoint, "offsets"), Long.toString(batch));
    try (InputStream in = entry.getFileSystem(hadoop).open(entry)) {
      UUID hash = UUID.nameUUIDFromBytes(in.readAllBytes());
      return hash.getMostSignificantBits() ^ hash.getLeastSignificantBits();
    } catch (IOException failure) {
      throw new UncheckedIOException(
          "Cannot read "
              + entry
              + ". Exactly-once writes require that Spark logs each batch before it runs: do not"
              + " use real-time mode or asynchronous progress tracking.",
          failure);
    }
  }
}
