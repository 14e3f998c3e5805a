package io.arrowraft.spark.write;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.execution.streaming.runtime.StreamMetadata;
import scala.jdk.javaapi.OptionConverters;

/**
 * Reads the checkpoint of a streaming query. Uses the files of its logs directly, because Spark's
 * classes for their entries differ between versions.
 */
public record StreamCheckpoint(String root, Configuration hadoop) {
  /** Returns the query id, or empty before the first run. */
  public Optional<String> queryId() {
    return OptionConverters.toJava(StreamMetadata.read(new Path(root, "metadata"), hadoop))
        .map(StreamMetadata::id);
  }

  /**
   * Returns the number of the last batch if Spark has recorded it as complete, and otherwise empty.
   */
  public OptionalLong lastBatchIfComplete() {
    try {
      OptionalLong committed = lastEntry("commits");
      return committed.equals(lastEntry("offsets")) ? committed : OptionalLong.empty();
    } catch (IOException failure) {
      throw new UncheckedIOException("Cannot list the checkpoint " + root, failure);
    }
  }

  private OptionalLong lastEntry(String log) throws IOException {
    Path folder = new Path(root, log);
    FileSystem files = folder.getFileSystem(hadoop);
    if (!files.exists(folder)) {
      return OptionalLong.empty();
    }
    return Arrays.stream(files.listStatus(folder))
        .map(file -> file.getPath().getName())
        .filter(name -> name.matches("\\d{1,18}"))
        .mapToLong(Long::parseLong)
        .max();
  }

  /**
   * A hash of a batch's entry in the offset log. The entry holds the source offsets and the time at
   * which the batch was planned, and Spark never rewrites it. A replay therefore has the same
   * fingerprint, and a batch that is planned again has a different one, even if its offsets are
   * equal: the file source's offsets are only counters.
   */
  public long fingerprint(long batch) {
    Path entry = new Path(new Path(root, "offsets"), Long.toString(batch));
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
