package io.arrowraft.storage.rocks;

import io.arrowraft.runtime.files.LocalFiles;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.DiskOptions;
import io.arrowraft.storage.engine.EngineException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data directory of one node, locked against other processes while open. A marker file records
 * the format version, before any data is stored, and the owning node. This prevents a node from
 * writing to another node's data or to a format it does not support.
 *
 * <p>Not thread-safe; it is opened and claimed during node startup.
 */
public final class DataDirectory implements AutoCloseable {
  /**
   * The format version of all data in the directory. Version 3 introduced the catalog in Protocol
   * Buffers. After the first release, an increment must keep the previous version readable.
   */
  public static final int FORMAT_VERSION = 3;

  /** The directory of the Raft log's engine. */
  public static final String RAFT_LOG = "raft";

  /**
   * The directory of the diagnostic log files. It holds nothing else and can be deleted at any
   * time.
   */
  public static final String TEXT_LOGS = "logs";

  private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

  static final String MARKER_FILE = "ARROWRAFT";
  static final String LOCK_FILE = "ARROWRAFT.lock";

  /**
   * Identifies the node that owns a directory.
   *
   * @param role "store" or "pd"
   * @param clusterId the cluster id assigned by PD
   * @param nodeId the id of the store or PD member within the cluster
   */
  public record Owner(String role, long clusterId, long nodeId) {
    public Owner {
      Objects.requireNonNull(role, "role");
    }
  }

  private final Path root;
  private final FileChannel lockChannel;
  private final FileLock lock;
  private final List<RocksEngine> engines = new ArrayList<>();
  private Owner owner;

  private DataDirectory(Path root, FileChannel lockChannel, FileLock lock) {
    this.root = root;
    this.lockChannel = lockChannel;
    this.lock = lock;
  }

  /**
   * Creates the directory if necessary, locks it and reads its marker file, which records the
   * format version and owner.
   *
   * @throws EngineException of kind IN_USE, FOREIGN_DIRECTORY (another format version) or IO
   */
  public static DataDirectory open(Path root) {
    return open(root, DiskOptions.defaults());
  }

  /**
   * Opens the directory like {@link #open(Path)} and reserves disk space as configured.
   *
   * @throws EngineException of kind IN_USE, FOREIGN_DIRECTORY (another format version) or IO
   */
  public static DataDirectory open(Path root, DiskOptions disk) {
    return open(root, disk, Optional.empty());
  }

  /**
   * Opens the directory of a node with the given role. A directory that belongs to another role is
   * rejected first, so that it is not modified and its missing engines are not reported as data
   * loss.
   *
   * @param role see {@link Owner#role}
   * @throws EngineException of kind IN_USE, FOREIGN_DIRECTORY (another format version or role) or
   *     IO
   */
  public static DataDirectory open(Path root, DiskOptions disk, String role) {
    return open(root, disk, Optional.of(role));
  }

  private static DataDirectory open(Path root, DiskOptions disk, Optional<String> role) {
    DataDirectory directory = locked(LocalFiles.requireLocal(root));
    try {
      directory.owner = readMarker(root);
      if (directory.owner != null && role.isPresent()) {
        directory.requireMatch("role", directory.owner.role(), role.get());
      }
      new ReservedSpace(root).adjust(disk.reservedBytes());
      if (!isUsed(root)) {
        directory.writeMarker(markerText(null));
      }
      return directory;
    } catch (RuntimeException e) {
      directory.close();
      throw e;
    }
  }

  /**
   * Locks the directory of a stopped node for an offline tool. Only the lock file is written.
   *
   * @throws EngineException of kind IN_USE, or FOREIGN_DIRECTORY if no node with this role owns it
   */
  public static DataDirectory openExisting(Path root, String role) {
    Owner found = readMarker(root);
    if (found == null || !found.role().equals(role)) {
      throw new EngineException(
          EngineException.Kind.FOREIGN_DIRECTORY,
          "%s is not the data directory of a node with role %s. Check the path."
              .formatted(root, role));
    }
    DataDirectory directory = locked(root);
    directory.owner = found;
    return directory;
  }

  /** Opens an existing engine without changing its files, and without checking for lost writes. */
  public RocksEngine openReadOnly(String name, List<ColumnFamily> families, RocksMemory memory) {
    return RocksEngine.openReadOnly(resolve(name), families, memory);
  }

  /**
   * Opens or creates an engine in this directory, and verifies that it still has every write that
   * was synced. The engine's high-water mark is the file {@code NAME.mark}.
   *
   * @throws EngineException of kind DATA_LOST if files are missing, truncated, corrupt or older
   *     copies. Every later attempt fails as well, unless the files are put back
   */
  public RocksEngine openEngine(
      String name, List<ColumnFamily> families, RocksOptions options, RocksMemory memory) {
    Path mark = root.resolve(name + ".mark");
    if (owner != null && !Files.exists(mark)) {
      LOG.atWarn()
          .addKeyValue("file", mark)
          .log(
              "High-water mark file not found, so a truncated WAL cannot be detected at this"
                  + " startup. ");
    }
    try {
      // A node writes no data until all its engines exist, so if one engine has data, the others
      // must exist too.
      boolean mustExist =
          owner != null || (!Files.exists(mark) && engines.stream().anyMatch(RocksEngine::hasData));
      HighWaterMark highWater = HighWaterMark.verify(mark, resolve(name), mustExist);
      RocksEngine engine = RocksEngine.open(resolve(name), families, options, memory, highWater);
      try {
        engine.startMarking();
        engines.add(engine);
        return engine;
      } catch (IOException | RuntimeException e) {
        engine.close();
        throw e;
      }
    } catch (CorruptDataException e) {
      throw new EngineException(
          EngineException.Kind.DATA_LOST,
          "%s may have lost acknowledged writes or votes and must not rejoin the cluster: %s"
              .formatted(describeOwner(), e.getMessage()),
          e);
    } catch (IOException e) {
      throw RocksErrors.translate("verifying " + resolve(name), e);
    }
  }

  private String describeOwner() {
    return owner == null
        ? "The node in " + root
        : (owner.role().equals("pd") ? "PD member " : "Store ")
            + Long.toUnsignedString(owner.nodeId());
  }

  /** Returns the owner of a directory without locking it, or empty if no owner is recorded. */
  public static Optional<Owner> ownerOf(Path root) {
    return Optional.ofNullable(readMarker(root));
  }

  /** Returns whether a node has ever used the directory. */
  public static boolean isUsed(Path root) {
    return Files.exists(root.resolve(MARKER_FILE));
  }

  private static DataDirectory locked(Path root) {
    try {
      LocalFiles.createPrivateDirectories(root);
      FileChannel channel =
          FileChannel.open(
              root.resolve(LOCK_FILE),
              StandardOpenOption.CREATE,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE);
      FileLock lock = tryLock(channel);
      if (lock == null) {
        String holder = read(channel);
        channel.close();
        throw inUse(root, holder);
      }
      // Record the pid for the "in use" error, since the lock does not identify its holder.
      channel.truncate(0);
      write(channel, Long.toString(ProcessHandle.current().pid()));
      return new DataDirectory(root, channel, lock);
    } catch (IOException e) {
      throw new EngineException(
          EngineException.Kind.IO,
          "Cannot use data directory " + root + " (check that it is writable): " + e,
          e);
    }
  }

  private static EngineException inUse(Path root, String holder) {
    boolean known = holder.matches("\\d{1,19}");
    return new EngineException(
        EngineException.Kind.IN_USE,
        "Data directory "
            + root
            + " is in use by another process"
            + (known ? " (pid " + holder + ")" : "")
            + ". Stop that process"
            + (known ? " (kill " + holder + ")" : "")
            + " or choose another directory.");
  }

  private static String read(FileChannel channel) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(32);
    channel.read(bytes, 0);
    return new String(bytes.array(), 0, bytes.position(), StandardCharsets.US_ASCII).trim();
  }

  private static void write(FileChannel channel, String text) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    while (bytes.hasRemaining()) {
      channel.write(bytes);
    }
  }

  private static FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException e) {
      return null; // held by another node of this process
    }
  }

  /** Returns the owner of the directory, or empty if no owner is recorded. */
  public Optional<Owner> owner() {
    return Optional.ofNullable(owner);
  }

  /**
   * Durably records the directory's owner if it has none yet; otherwise verifies the recorded
   * owner.
   *
   * @throws EngineException of kind FOREIGN_DIRECTORY if the directory belongs to another node
   */
  public void claim(Owner claimant) {
    if (owner == null) {
      writeMarker(markerText(claimant));
      owner = claimant;
      return;
    }
    requireMatch("role", owner.role(), claimant.role());
    requireMatch("cluster", owner.clusterId(), claimant.clusterId());
    requireMatch("node", owner.nodeId(), claimant.nodeId());
  }

  /** Returns the path of a subdirectory, such as that of an engine. */
  public Path resolve(String name) {
    return root.resolve(name);
  }

  public Path root() {
    return root;
  }

  /** Unlocks the directory. Its engines must be closed first. Idempotent. */
  @Override
  public void close() {
    try {
      if (lock.isValid()) {
        lock.release();
      }
      lockChannel.close();
    } catch (IOException e) {
      throw new EngineException(
          EngineException.Kind.IO, "Failed to unlock data directory " + root + ": " + e, e);
    }
  }

  private void requireMatch(String what, Object found, Object expected) {
    if (!found.equals(expected)) {
      throw new EngineException(
          EngineException.Kind.FOREIGN_DIRECTORY,
          "Data directory "
              + root
              + " belongs to "
              + what
              + " "
              + found
              + ", not to "
              + what
              + " "
              + expected
              + ". Use this node's own directory or an empty one.");
    }
  }

  private static Owner readMarker(Path root) {
    Path marker = root.resolve(MARKER_FILE);
    if (!Files.exists(marker)) {
      return null;
    }
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(Files.readString(marker, StandardCharsets.UTF_8)));
    } catch (IOException e) {
      throw new EngineException(EngineException.Kind.IO, "Failed to read " + marker + ": " + e, e);
    }
    requireReadable(root, text(properties, "format", marker), marker);
    if (!properties.containsKey("role")) {
      return null; // created, but the process exited before claiming it
    }
    return new Owner(
        text(properties, "role", marker),
        number(properties, "cluster", marker),
        number(properties, "node", marker));
  }

  private static void requireReadable(Path root, String found, Path marker) {
    int version;
    try {
      version = Integer.parseInt(found);
    } catch (NumberFormatException e) {
      throw CorruptDataException.withoutLocation(
          "Invalid format version \"" + found + "\" in " + marker, e);
    }
    if (version == FORMAT_VERSION) {
      return;
    }
    throw new EngineException(
        EngineException.Kind.FOREIGN_DIRECTORY,
        "Data directory "
            + root
            + " has format version "
            + version
            + ", but this release supports only version "
            + FORMAT_VERSION
            + (version > FORMAT_VERSION
                ? ". Start the release that wrote it, or a newer one."
                : ". Export the data with the release that wrote it, and load it into a new cluster."));
  }

  private static String markerText(Owner owner) {
    String format = "format=" + FORMAT_VERSION + "\n";
    return owner == null
        ? format
        : "%srole=%s\ncluster=%s\nnode=%s\n"
            .formatted(
                format,
                owner.role(),
                Long.toUnsignedString(owner.clusterId()),
                Long.toUnsignedString(owner.nodeId()));
  }

  private void writeMarker(String text) {
    Path marker = root.resolve(MARKER_FILE);
    try {
      DurableFile.write(marker, text);
    } catch (IOException e) {
      throw new EngineException(EngineException.Kind.IO, "Failed to write " + marker + ": " + e, e);
    }
  }

  private static String text(Properties properties, String name, Path marker) {
    String value = properties.getProperty(name);
    if (value == null) {
      throw CorruptDataException.withoutLocation(
          "Missing entry \"" + name + "\" in " + marker, null);
    }
    return value;
  }

  private static long number(Properties properties, String name, Path marker) {
    String value = text(properties, name, marker);
    try {
      return Long.parseUnsignedLong(value);
    } catch (NumberFormatException e) {
      throw CorruptDataException.withoutLocation(
          "Invalid value \"" + value + "\" for " + name + " in " + marker + ": expected a number",
          e);
    }
  }
}
