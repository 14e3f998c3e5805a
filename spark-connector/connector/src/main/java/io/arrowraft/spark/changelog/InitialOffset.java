package io.arrowraft.spark.changelog;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.execution.streaming.checkpointing.CheckpointFileManager;
import org.apache.spark.sql.execution.streaming.checkpointing.CheckpointFileManager$;

/**
 * Stores the first offset of a change stream in its checkpoint. Spark logs only where batches end,
 * and requests the first offset several times, also after a restart.
 */
final class InitialOffset {
  private InitialOffset() {}

  /**
   * Returns the initial offset stored in the source's checkpoint directory. If none is stored yet,
   * obtains one from {@code choose} and stores it.
   */
  static ChangeOffset loadOrStore(String folder, Supplier<ChangeOffset> choose) {
    Path file = new Path(folder, "initial-offset");
    CheckpointFileManager files =
        CheckpointFileManager$.MODULE$.create(
            file.getParent(), SparkSession.active().sessionState().newHadoopConf());
    try {
      if (files.exists(file)) {
        try (InputStream in = files.open(file)) {
          return ChangeOffset.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
      }
      ChangeOffset offset = choose.get();
      files.mkdirs(file.getParent());
      CheckpointFileManager.CancellableFSDataOutputStream out = files.createAtomic(file, false);
      try {
        out.write(offset.json().getBytes(StandardCharsets.UTF_8));
        out.close();
      } catch (IOException failure) {
        out.cancel();
        throw failure;
      }
      return offset;
    } catch (IOException failure) {
      throw new UncheckedIOException(
          "Cannot access the stream's initial offset in " + file + ".", failure);
    }
  }
}
