package io.arrowraft.server.ingest;

import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.proto.store.StagedFile;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the files that are staged on this store for ingestion. Thread-safe. Methods perform disk
 * I/O.
 */
public final class StagedFiles {
  private static final Logger LOG = LoggerFactory.getLogger(StagedFiles.class);

  /**
   * Determines the limit on the number of staged files, which is the size quota divided by this
   * value.
   */
  private static final long BYTES_PER_FILE = 512 << 10;

  private static final long FILES_MIN = 1024;

  private final Engine engine;
  private final IngestConfig config;
  private final TimeSource time;

  /** Expiry times by file name. A file without an entry still has its full TTL. */
  private final ConcurrentSkipListMap<String, Long> expiries = new ConcurrentSkipListMap<>();

  /** Names of the files that are being uploaded, or copied to other stores. */
  private final ConcurrentSkipListSet<String> uploading = new ConcurrentSkipListSet<>();

  public StagedFiles(Engine engine, IngestConfig config, TimeSource time) {
    this.engine = engine;
    this.config = config;
    this.time = time;
  }

  /**
   * Cleans up after a crash by deleting staged files that have no metadata record, and metadata
   * records whose file is missing.
   */
  public void open() {
    TreeSet<String> recorded = new TreeSet<>();
    WriteBatch lost = new WriteBatch();
    for (StagedFile file : RegionRecords.stagedFiles(engine)) {
      if (engine.sortedFiles().contains(file.getName())) {
        recorded.add(file.getName());
      } else {
        RegionRecords.deleteStagedFile(lost, file.getName());
      }
    }
    if (!lost.isEmpty()) {
      engine.write(lost, false);
    }
    for (String name : engine.sortedFiles().names()) {
      if (!recorded.contains(name)) {
        engine.sortedFiles().delete(name);
      }
    }
  }

  /**
   * Reserves the names of an import stream's files until {@link #end} is called. A file that has a
   * metadata record cannot be replaced, because a log entry may already refer to its name and
   * content.
   *
   * @throws RpcException with status ALREADY_EXISTS if a name is already recorded or reserved
   */
  void begin(List<String> names) {
    reserve(names);
    for (String name : names) {
      if (RegionRecords.stagedFile(engine, name).isPresent()) {
        end(names);
        throw alreadyStaged(name);
      }
    }
  }

  /**
   * Keeps other streams from creating files with these names until {@link #end} is called.
   *
   * @throws RpcException with status ALREADY_EXISTS if a name is already reserved
   */
  void reserve(List<String> names) {
    for (int i = 0; i < names.size(); i++) {
      if (!uploading.add(names.get(i))) {
        end(names.subList(0, i));
        throw alreadyStaged(names.get(i));
      }
    }
  }

  private static RpcException alreadyStaged(String name) {
    return new RpcException(
        RpcStatus.ALREADY_EXISTS,
        "File " + name + " is already staged. Use a new uuid for each stream.");
  }

  void end(List<String> names) {
    names.forEach(uploading::remove);
  }

  /**
   * Enforces the limit on the number of files. The size quota alone would allow any number of small
   * files.
   */
  void checkCount() {
    long max = Math.max(FILES_MIN, config.stagedBytesMax() / BYTES_PER_FILE);
    int files = engine.sortedFiles().names().size();
    if (files >= max) {
      throw new RpcException(
          RpcStatus.RESOURCE_EXHAUSTED,
          "Quota exceeded: %d imported files are waiting on this store, and the limit is %d. Ingest them, wait until they expire, or raise import.max-staged-size."
              .formatted(files, max));
    }
  }

  long byteSize() {
    return engine.sortedFiles().byteSize();
  }

  /**
   * Durably writes the metadata records of staged files. The files themselves must already be
   * durable.
   */
  void add(List<StagedFile> files) {
    WriteBatch batch = new WriteBatch();
    for (StagedFile file : files) {
      RegionRecords.putStagedFile(batch, file);
      renew(file.getName());
    }
    engine.write(batch, true);
  }

  Optional<StagedFile> find(String name) {
    return RegionRecords.stagedFile(engine, name)
        .filter(file -> engine.sortedFiles().contains(name));
  }

  /**
   * Renews the TTL of the given files.
   *
   * @return names of the files that are missing or have different content
   */
  public List<String> hold(List<StagedFile> files) {
    List<String> missing = new ArrayList<>();
    for (StagedFile file : files) {
      renew(file.getName());
      if (find(file.getName()).filter(file::equals).isEmpty()) {
        missing.add(file.getName());
      }
    }
    return missing;
  }

  /** Removes files that have expired or can never be ingested. */
  void sweep(RegionStore regions) {
    TreeSet<String> present = new TreeSet<>();
    for (StagedFile file : RegionRecords.stagedFiles(engine)) {
      present.add(file.getName());
      boolean expired = time.nanos() - expiryOf(file.getName()) >= 0;
      boolean stale =
          regions
              .region(file.getRegionId())
              .map(RegionView::region)
              .filter(region -> isPast(region.getRegionEpoch(), file.getEpoch()))
              .isPresent();
      if (expired || stale) {
        LOG.info(
            "Dropped a staged file: file={}, region={}, reason={}",
            file.getName(),
            file.getRegionId(),
            expired ? "expired" : "epoch changed");
        remove(file.getName());
      }
    }
    expiries.keySet().removeIf(name -> !present.contains(name));
  }

  private static boolean isPast(RegionEpoch now, RegionEpoch then) {
    return now.getVersion() > then.getVersion() || now.getConfVer() > then.getConfVer();
  }

  private void remove(String name) {
    WriteBatch batch = new WriteBatch();
    RegionRecords.deleteStagedFile(batch, name);
    engine.write(batch, false);
    engine.sortedFiles().delete(name);
  }

  private long expiryOf(String name) {
    return expiries.computeIfAbsent(name, fresh -> nextExpiry());
  }

  private void renew(String name) {
    expiries.put(name, nextExpiry());
  }

  private long nextExpiry() {
    return time.nanos() + config.timeToLive().toNanos();
  }
}
