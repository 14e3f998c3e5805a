package io.arrowraft.storage.rocks;

import static io.arrowraft.storage.engine.ColumnFamily.DEFAULT;
import static io.arrowraft.storage.engine.ColumnFamily.RAFT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.EngineException;
import io.arrowraft.storage.engine.SortedFiles;
import io.arrowraft.storage.engine.WriteBatch;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDBException;

/**
 * Tests that a data directory with lost or corrupt files either opens with every synced write or is
 * rejected.
 */
class LostFilesTest {
  private static final long SEED = Long.getLong("lost-files.seed", 1);
  private static final int RANDOM_FAULTS = Integer.getInteger("lost-files.faults", 1);
  private static final String ENGINE = DataDirectory.RAFT_LOG;
  private static RocksMemory memory;

  @TempDir Path temporary;
  private int copies;

  /** The number of keys written and synced so far. Keys are numbered from 0. */
  private int synced;

  private interface Fault {
    void inject(Path file) throws IOException;
  }

  @BeforeAll
  static void reserveMemory() {
    memory = new RocksMemory(32 << 20, 16 << 20);
  }

  @AfterAll
  static void releaseMemory() {
    memory.close();
  }

  @ParameterizedTest(name = "killed: {0}")
  @ValueSource(booleans = {false, true})
  void noFaultInAnyFileLosesSyncedWritesSilently(boolean killed) throws Exception {
    Path origin = withHistory(killed);
    assertThat(WalAudit.logs(origin.resolve(ENGINE))).hasSizeGreaterThan(2);
    assertComplete(copyOf(origin));
    Random random = new Random(SEED);
    for (Path file : filesOf(origin)) {
      for (Map.Entry<String, Fault> fault : faults(file, random).entrySet()) {
        Path copy = copyOf(origin);
        fault.getValue().inject(copy.resolve(origin.relativize(file)));
        String what = origin.relativize(file) + " " + fault.getKey() + ", seed " + SEED;
        try {
          assertThat(missingKeys(copy)).as(what).isEmpty();
        } catch (EngineException rejected) {
          assertThat(rejected).as(what).hasMessageContaining(copy.toString());
          // A corrupt block in an SST file is detected only when it is read, and then stops the
          // affected replica.
          if (file.toString().endsWith(".sst") && rejected instanceof CorruptDataException) {
            continue;
          }
          if (!file.endsWith(DataDirectory.MARKER_FILE)) {
            assertThat(rejected.kind()).as(what).isEqualTo(EngineException.Kind.DATA_LOST);
            assertLost(copy, "Store 7");
          }
        }
      }
    }
  }

  @Test
  void rejectsDeletedWalUntilItIsPutBack() throws Exception {
    Path origin = withHistory(false);
    for (Path wal : WalAudit.logs(origin.resolve(ENGINE))) {
      Path aside = Files.move(wal, temporary.resolve("aside"));
      assertLost(origin, "Store 7 may have lost acknowledged writes or votes");
      Files.move(aside, wal);
    }
    assertComplete(origin);
  }

  @Test
  void walDeletedWhileRunningIsRejectedAfterAKillAndHarmlessAfterACleanStop() throws IOException {
    Path root = temporary.resolve("node");
    Path killed = temporary.resolve("killed");
    try (Node node = new Node(root)) {
      node.write(3);
      Files.delete(newestWal(root));
      node.write(3);
      CrashImages.copy(node.engine, root, killed);
    }
    assertLost(killed, "the write-ahead log (the files NNNNNN.log) is missing");
    assertComplete(root);
  }

  @Test
  void cleanStopRecoversWritesOfDeletedClosedWalFile() throws Exception {
    Path root = temporary.resolve("node");
    try (Node node = new Node(root)) {
      node.write(4);
      Files.delete(newestWal(root));
      node.flush(DEFAULT);
      node.write(2);
    }
    assertComplete(root);
  }

  @Test
  void rejectsADirectoryIntoWhichOnlyTheDataEngineWasCopied() throws IOException {
    Path root = Files.createDirectory(temporary.resolve("node"));
    List<ColumnFamily> families = ColumnFamily.logFamilies();
    RocksOptions options = RocksOptions.logDefaults();
    try (RocksEngine data = RocksEngine.open(root.resolve("data"), families, options, memory)) {
      data.write(new WriteBatch().put(RAFT, key(0), key(0)), true);
    }
    for (int attempt = 0; attempt < 2; attempt++) {
      try (DataDirectory directory = DataDirectory.open(root);
          RocksEngine data = directory.openEngine("data", families, options, memory)) {
        assertThat(data.get(RAFT, key(0))).isNotNull();
        assertThatThrownBy(() -> directory.openEngine(ENGINE, families, options, memory))
            .hasMessageContaining(root.resolve(ENGINE) + " is missing");
      }
    }
  }

  @Test
  void deletingAFileWhileItIsStagedDoesNotStopTheNode() throws IOException {
    Path root = temporary.resolve("node");
    try (Node node = new Node(root)) {
      try (SortedFiles.Writer file =
          node.engine.sortedFiles().create(new SortedFiles.Name("file", DEFAULT))) {
        file.put(key(0), key(0));
        deleteTree(root.resolve(ENGINE).resolve("staged"));
        assertThatThrownBy(file::finish)
            .isInstanceOfSatisfying(EngineException.class, e -> assertThat(e.isFatal()).isFalse());
      }
      node.ingest();
    }
    assertComplete(root);
  }

  @Test
  void rejectsWalEmptiedAfterAnIngestion() throws IOException {
    Path root = temporary.resolve("node");
    try (Node node = new Node(root)) {
      node.ingest();
      node.write(3, RAFT);
      node.ingest();
    }
    truncate(newestWal(root), 0);
    assertLost(root, "is incomplete");
  }

  @Test
  void acceptsTornUnsyncedWalTailAndOutdatedSyncMarkFile() throws IOException {
    Path root = temporary.resolve("node");
    Path killed = temporary.resolve("killed");
    long syncedBytes;
    byte[] olderMark;
    try (Node node = new Node(root)) {
      node.write(3);
      olderMark = Files.readAllBytes(root.resolve(ENGINE + ".mark"));
      node.write(3);
      syncedBytes = Files.size(newestWal(root));
      for (int i = 0; i < 3; i++) {
        node.engine.write(new WriteBatch().put(RAFT, key(1_000 + i), new byte[20_000]), false);
      }
      CrashImages.copy(node.engine, root, killed);
    }
    for (long kept : new long[] {0, 1, 7, 20_050, 40_000}) {
      Path torn = copyOf(killed);
      truncate(newestWal(torn), syncedBytes + kept);
      if (kept == 7) {
        Files.write(torn.resolve(ENGINE + ".mark"), olderMark);
      }
      assertComplete(torn);
      assertComplete(torn);
    }
    truncate(newestWal(killed), syncedBytes - 1);
    assertLost(killed, "is incomplete");
  }

  @Test
  void acceptsAnEmptyWalAfterEverythingWasFlushed() throws Exception {
    Path root = temporary.resolve("node");
    try (Node node = new Node(root)) {
      node.write(4);
      node.flush(DEFAULT);
      node.flush(RAFT);
    }
    assertThat(newestWal(root)).isEmptyFile();
    assertComplete(root);
  }

  @Test
  void rejectsDeletedOlderOrForeignEngineDirectory() throws IOException {
    Path root = temporary.resolve("node");
    try (Node node = new Node(root)) {
      node.write(2);
    }
    Path earlierRun = copyOf(root);
    Path sameRun = temporary.resolve("same-run");
    try (Node node = new Node(root)) {
      CrashImages.copy(node.engine, root, sameRun);
      node.write(2);
    }
    Path foreign = temporary.resolve("foreign");
    for (int run = 0; run < 3; run++) {
      try (Node node = new Node(foreign)) {
        node.write(5);
      }
    }
    Map.of(earlierRun, "older copy", sameRun, "is incomplete", foreign, "from another node")
        .forEach((source, problem) -> assertLost(withEngineOf(root, source), problem));

    deleteTree(root.resolve(ENGINE));
    assertLost(root, root.resolve(ENGINE) + " is missing");
    Files.delete(root.resolve(ENGINE + ".mark"));
    assertLost(root, root.resolve(ENGINE) + " is missing");
  }

  @Test
  void rejectsACorruptStagedFileBeforeIngestingIt() throws IOException {
    Path root = temporary.resolve("node");
    try (Node node = new Node(root)) {
      SortedFiles.Name name = new SortedFiles.Name("file", DEFAULT);
      try (SortedFiles.Writer file = node.engine.sortedFiles().create(name)) {
        for (int i = 0; i < 100; i++) {
          file.put(key(1_000 + i), new byte[2_000]);
        }
        file.finish();
      }
      flip(root.resolve(ENGINE).resolve("staged/file.sst"), 100_000);

      assertThatThrownBy(() -> node.engine.ingest(List.of(name)))
          .isInstanceOf(CorruptDataException.class);
      assertThat(node.engine.get(DEFAULT, key(1_000))).isNull();
      node.write(1);
    }
  }

  /** Creates a directory with table files, an ingested file and several live WAL files. */
  private Path withHistory(boolean killed) throws IOException, RocksDBException {
    Path root = temporary.resolve("node");
    try (Node node = new Node(root)) {
      node.write(4);
    }
    try (Node node = new Node(root)) {
      node.write(4);
      node.flush(RAFT);
      node.flush(DEFAULT);
      node.ingest();
      for (int wal = 0; wal < 2; wal++) {
        node.write(4);
        node.flush(DEFAULT);
      }
      node.write(4);
      if (killed) {
        node.engine.write(new WriteBatch().put(RAFT, key(1_000), key(0)), false);
        CrashImages.copy(node.engine, root, temporary.resolve("killed"));
      }
    }
    return killed ? temporary.resolve("killed") : root;
  }

  private static Map<String, Fault> faults(Path file, Random random) throws IOException {
    Map<String, Fault> faults = new LinkedHashMap<>();
    faults.put("deleted", Files::delete);
    int size = (int) Files.size(file);
    String name = file.getFileName().toString();
    if (size == 0 || name.matches("LOG.*|OPTIONS.*")) {
      return faults;
    }
    List<Integer> lengths = new ArrayList<>(List.of(0));
    if (name.matches("MANIFEST.*|\\d+\\.log")) {
      lengths.addAll(recordBoundaries(file));
    }
    for (int i = 0; i < RANDOM_FAULTS; i++) {
      lengths.add(random.nextInt(size));
      int at = random.nextInt(size);
      faults.put("corrupt at byte " + at, copy -> flip(copy, at));
    }
    lengths.forEach(bytes -> faults.put("truncated to " + bytes, copy -> truncate(copy, bytes)));
    return faults;
  }

  /**
   * Returns the record offsets of a file in RocksDB's log format. The file must be shorter than one
   * block.
   */
  private static List<Integer> recordBoundaries(Path file) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
    List<Integer> boundaries = new ArrayList<>();
    for (int at = 0; at < bytes.limit(); at += 7 + bytes.getShort(at + 4)) {
      boundaries.add(at);
    }
    return boundaries;
  }

  private void assertComplete(Path root) {
    assertThat(missingKeys(root)).isEmpty();
  }

  private void assertLost(Path root, String problem) {
    assertThatThrownBy(() -> missingKeys(root))
        .isInstanceOfSatisfying(
            EngineException.class,
            e -> assertThat(e.kind()).isEqualTo(EngineException.Kind.DATA_LOST))
        .hasMessageContaining(problem);
  }

  private List<Integer> missingKeys(Path root) {
    try (Node node = new Node(root)) {
      List<Integer> missing = new ArrayList<>();
      for (int i = 0; i < synced; i++) {
        if (node.engine.get(RAFT, key(i)) == null && node.engine.get(DEFAULT, key(i)) == null) {
          missing.add(i);
        }
      }
      return missing;
    }
  }

  private final class Node implements AutoCloseable {
    private final DataDirectory directory;
    private final RocksEngine engine;

    Node(Path root) {
      directory = DataDirectory.open(root);
      try {
        engine =
            directory.openEngine(
                ENGINE, ColumnFamily.logFamilies(), RocksOptions.logDefaults(), memory);
      } catch (RuntimeException e) {
        directory.close();
        throw e;
      }
      if (directory.owner().isEmpty()) {
        directory.claim(new DataDirectory.Owner("store", 1, 7));
      }
    }

    void write(int keys) {
      for (int i = 0; i < keys; i++) {
        write(1, i % 2 == 0 ? RAFT : DEFAULT);
      }
    }

    void write(int keys, ColumnFamily family) {
      for (int i = 0; i < keys; i++) {
        engine.write(new WriteBatch().put(family, key(synced), key(synced++)), true);
      }
    }

    /**
     * Ingests a file whose key range overlaps existing keys, so that RocksDB assigns the file a
     * sequence number.
     */
    void ingest() {
      SortedFiles.Name name = new SortedFiles.Name("file" + synced, DEFAULT);
      try (SortedFiles.Writer file = engine.sortedFiles().create(name)) {
        file.put(key(-1), key(-1));
        file.put(key(synced), key(synced++));
        file.finish();
      }
      engine.ingest(List.of(name));
      engine.sortedFiles().delete(name.name());
    }

    void flush(ColumnFamily family) throws RocksDBException {
      try (FlushOptions wait = new FlushOptions().setWaitForFlush(true)) {
        engine.db().flush(wait, engine.handle(family));
      }
      engine.manifestFollower.follow();
    }

    @Override
    public void close() {
      try (directory) {
        engine.close();
      }
    }
  }

  private Path withEngineOf(Path root, Path source) {
    try {
      Path copy = copyOf(root);
      deleteTree(copy.resolve(ENGINE));
      Files.move(source.resolve(ENGINE), copy.resolve(ENGINE), StandardCopyOption.ATOMIC_MOVE);
      return copy;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private Path copyOf(Path root) throws IOException {
    Path copy = temporary.resolve("copy" + copies++);
    CrashImages.copy(root, copy);
    return copy;
  }

  private static Path newestWal(Path root) throws IOException {
    List<Path> logs = WalAudit.logs(root.resolve(ENGINE));
    return logs.get(logs.size() - 1);
  }

  private static List<Path> filesOf(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.filter(Files::isRegularFile).filter(f -> !f.endsWith("LOCK")).sorted().toList();
    }
  }

  private static void deleteTree(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  private static void truncate(Path file, long bytes) throws IOException {
    try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw")) {
      content.setLength(bytes);
    }
  }

  private static void flip(Path file, int at) throws IOException {
    byte[] content = Files.readAllBytes(file);
    content[at] ^= 0x55;
    Files.write(file, content);
  }

  private static byte[] key(int i) {
    return "k%05d".formatted(i).getBytes(StandardCharsets.US_ASCII);
  }
}
