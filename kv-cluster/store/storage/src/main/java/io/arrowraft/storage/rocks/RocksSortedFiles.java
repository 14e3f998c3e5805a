package io.arrowraft.storage.rocks;

import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.EngineException;
import io.arrowraft.storage.engine.SortedFiles;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileWriter;

/**
 * Stages sorted files as SST files in a subdirectory of the instance. RocksDB ingests a second hard
 * link to a file and never modifies it, so the original can be ingested again after a crash.
 */
final class RocksSortedFiles implements SortedFiles {
  private static final String FINISHED = ".sst";
  private static final String UNFINISHED = ".part";
  private static final String LINK = ".link";

  private final Path directory;
  private final ReaderGate gate;
  private final RocksConfiguration configuration;

  /**
   * Creates the staging area.
   *
   * @param directory created together with the first file
   */
  RocksSortedFiles(Path directory, ReaderGate gate, RocksConfiguration configuration) {
    this.directory = directory;
    this.gate = gate;
    this.configuration = configuration;
  }

  /** Removes unfinished files left by an earlier run. */
  static void clean(Path directory) throws IOException {
    for (Path file : list(directory)) {
      if (!file.getFileName().toString().endsWith(FINISHED)) {
        Files.delete(file);
      }
    }
  }

  @Override
  public Writer create(Name name) {
    return begin(name, () -> new TableWriter(name));
  }

  @Override
  public Copy createCopy(Name name) {
    return begin(name, () -> new TableCopy(name));
  }

  /** Enters the gate on behalf of the new file, which leaves it when it is closed. */
  private <T> T begin(Name name, Supplier<T> file) {
    gate.enter();
    try {
      Files.createDirectories(directory);
      return file.get();
    } catch (IOException e) {
      gate.leave();
      throw ofStaging(RocksErrors.translate("creating " + path(name.name(), UNFINISHED), e));
    } catch (RuntimeException e) {
      gate.leave();
      throw e;
    }
  }

  @Override
  public byte[] read(String name, long offset, int length) {
    try (FileChannel file = FileChannel.open(path(name, FINISHED))) {
      return Channels.newInputStream(file.position(offset)).readNBytes(length);
    } catch (IOException e) {
      throw ofStaging(RocksErrors.translate("reading " + path(name, FINISHED), e));
    }
  }

  @Override
  public List<String> names() {
    return list(directory).stream()
        .map(file -> file.getFileName().toString())
        .filter(file -> file.endsWith(FINISHED))
        .map(file -> file.substring(0, file.length() - FINISHED.length()))
        .sorted()
        .toList();
  }

  @Override
  public boolean contains(String name) {
    return Files.exists(path(name, FINISHED));
  }

  @Override
  public long byteSize() {
    long sum = 0;
    for (Path file : list(directory)) {
      try {
        sum += Files.size(file);
      } catch (NoSuchFileException gone) {
        continue; // deleted since it was listed
      } catch (IOException e) {
        throw RocksErrors.translate("reading the size of " + file, e);
      }
    }
    return sum;
  }

  @Override
  public void delete(String name) {
    try {
      Files.deleteIfExists(path(name, FINISHED));
    } catch (IOException e) {
      throw RocksErrors.translate("deleting " + path(name, FINISHED), e);
    }
  }

  /**
   * Ingests one file. The caller must have entered the engine's {@code ReaderGate}, which keeps the
   * native handle open.
   */
  void ingest(RocksEngine engine, Name file) throws RocksDBException {
    Path link = path(file.name(), LINK);
    try (IngestExternalFileOptions options =
        new IngestExternalFileOptions()
            .setMoveFiles(true)
            .setSnapshotConsistency(true)
            .setAllowGlobalSeqNo(true)
            .setAllowBlockingFlush(true)
            .setWriteGlobalSeqno(false)) {
      Files.deleteIfExists(link);
      Files.createLink(link, path(file.name(), FINISHED));
      // Verify all block checksums first: on ingest RocksDB reads only the file's metadata, and a
      // corrupt block would stop a later compaction.
      if (!CorruptSstTracker.isReadable(link.toString())) {
        throw CorruptDataException.withoutLocation(
            path(file.name(), FINISHED) + " is corrupt", null);
      }
      engine
          .db()
          .ingestExternalFile(engine.handle(file.family()), List.of(link.toString()), options);
    } catch (NoSuchFileException gone) {
      throw CorruptDataException.withoutLocation(
          "Staged SST file not found: " + gone.getFile(), gone);
    } catch (IOException e) {
      throw RocksErrors.translate("linking " + link, e);
    } finally {
      deleteQuietly(link);
    }
  }

  private static void deleteQuietly(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException left) {
      // The file is harmless and is removed when the engine is next opened.
      return;
    }
  }

  private static List<Path> list(Path directory) {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    } catch (NoSuchFileException deleted) {
      return List.of();
    } catch (IOException e) {
      throw RocksErrors.translate("listing " + directory, e);
    }
  }

  private Path path(String name, String suffix) {
    return directory.resolve(name + suffix);
  }

  /**
   * Converts a failure to write a staged file to a non-fatal {@code STAGING} error, unless the disk
   * is full. The file is temporary, so its loss must not stop the node.
   */
  private static EngineException ofStaging(EngineException failure) {
    return failure.kind() == EngineException.Kind.DISK_FULL
        ? failure
        : new EngineException(
            EngineException.Kind.STAGING, failure.getMessage(), failure.getCause());
  }

  /** Makes a completely written file durable under its final name. */
  private void publish(Name name) throws IOException {
    Path part = path(name.name(), UNFINISHED);
    sync(part);
    Files.move(part, path(name.name(), FINISHED), StandardCopyOption.ATOMIC_MOVE);
    sync(directory);
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  private final class TableCopy implements Copy {
    private final Name name;
    private final Path part;
    private boolean ended;

    private TableCopy(Name name) {
      this.name = name;
      this.part = path(name.name(), UNFINISHED);
      write(new byte[0]);
    }

    @Override
    public void append(byte[] bytes) {
      write(bytes, StandardOpenOption.APPEND);
    }

    private void write(byte[] bytes, OpenOption... options) {
      try {
        Files.write(part, bytes, options);
      } catch (IOException e) {
        throw ofStaging(RocksErrors.translate("writing to " + part, e));
      }
    }

    @Override
    public void finish(long pairs) {
      try (Options options = new Options();
          SstFileReader table = new SstFileReader(options)) {
        table.open(part.toString());
        table.verifyChecksum();
        long found = table.getTableProperties().getNumEntries();
        if (found != pairs) {
          throw new IllegalArgumentException("it has " + found + " pairs instead of " + pairs);
        }
        publish(name);
      } catch (RocksDBException corrupt) {
        throw new IllegalArgumentException(corrupt.getMessage(), corrupt);
      } catch (IOException e) {
        throw ofStaging(RocksErrors.translate("finishing " + part, e));
      }
      close();
    }

    @Override
    public void close() {
      if (!ended) {
        ended = true;
        deleteQuietly(part);
        gate.leave();
      }
    }
  }

  private final class TableWriter implements Writer {
    private final Name name;
    private final Path part;
    private final EnvOptions environment = new EnvOptions();
    private final Options options;
    private final SstFileWriter table;
    private byte[] last;
    private boolean ended;

    private TableWriter(Name name) {
      this.name = name;
      this.part = path(name.name(), UNFINISHED);
      this.options = new Options(configuration.database(), configuration.optionsOf(name.family()));
      this.table = new SstFileWriter(environment, options);
      try {
        table.open(part.toString());
      } catch (RocksDBException e) {
        release();
        throw ofStaging(RocksErrors.translate("creating " + part, e));
      }
    }

    @Override
    public void put(byte[] key, byte[] value) {
      if (last != null && Arrays.compareUnsigned(last, key) >= 0) {
        throw new IllegalArgumentException("Keys of a sorted file must be in ascending order");
      }
      try {
        table.put(key, value);
        last = key;
      } catch (RocksDBException e) {
        throw ofStaging(RocksErrors.translate("writing to " + part, e));
      }
    }

    @Override
    public long byteSize() {
      try {
        return table.fileSize();
      } catch (RocksDBException e) {
        throw ofStaging(RocksErrors.translate("reading the size of " + part, e));
      }
    }

    @Override
    public void finish() {
      if (last == null) {
        throw new IllegalStateException("A sorted file must not be empty: " + name.name());
      }
      try {
        table.finish();
        publish(name);
      } catch (RocksDBException e) {
        throw ofStaging(RocksErrors.translate("finishing " + part, e));
      } catch (IOException e) {
        throw ofStaging(RocksErrors.translate("finishing " + part, e));
      }
      close();
    }

    @Override
    public void close() {
      if (!ended) {
        ended = true;
        release();
        deleteQuietly(part);
        gate.leave();
      }
    }

    private void release() {
      table.close();
      options.close();
      environment.close();
    }
  }
}
