package io.arrowraft.backup.log;

import io.arrowraft.backup.format.ClusterReader;
import io.arrowraft.backup.format.KeyDigest;
import io.arrowraft.backup.format.PartId;
import io.arrowraft.backup.format.Rewrites;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.keyvalue.ScanRange;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.function.Consumer;

/**
 * The position of a slow, endless scan that compares the cluster's keys with the digests that
 * follow from the log. It is a safeguard against writes that bypass transactions and that are
 * neither announced nor among the {@link Rewrites}. Each step reads at the log's checkpoint, and
 * the logged changes keep the digest of the keys behind the position up to date, so a pass needs no
 * snapshot of its own.
 *
 * @param verifiedUpTo the start of the last completed pass
 * @param passStart the start of the current pass
 * @param key the next key of {@code part} to read, in hex
 * @param behind the digest of the part's keys before {@code key}, at the checkpoint
 */
public record LogAudit(
    long verifiedUpTo, long passStart, PartId part, String key, KeyDigest behind) {
  /** Sorts before all parts. */
  private static final PartId FIRST = new PartId(PartId.Kind.INDEX, 1, 0);

  private static final int PAGES_PER_STEP = 16;
  private static final int PAGE_KEYS = 4096;

  public static LogAudit startingAt(long timestamp) {
    return new LogAudit(timestamp, timestamp, FIRST, "", KeyDigest.EMPTY);
  }

  /**
   * Reads a limited number of keys, and stops early at the end of a pass.
   *
   * @param expected the digests at {@code at} of the parts to verify
   * @param mismatch receives each part whose keys differ
   */
  LogAudit step(
      AsyncClient client,
      Timestamp at,
      NavigableMap<PartId, KeyDigest> expected,
      long lastTableId,
      Consumer<PartId> mismatch) {
    LogAudit audit = this;
    for (int pages = 0; pages < PAGES_PER_STEP; pages++) {
      if (!expected.containsKey(audit.part)) {
        PartId next = expected.higherKey(audit.part);
        if (next == null) {
          return new LogAudit(passStart, at.value(), FIRST, "", KeyDigest.EMPTY);
        }
        audit = audit.atStartOf(next);
      }
      List<KeyRange> left =
          ClusterReader.from(Bytes.ofHex(audit.key), audit.part.ranges(lastTableId));
      ScanRange range = ScanRange.of(left.get(0).start(), left.get(0).end()).withoutValues();
      ScanPage page = client.awaitRead(client.snapshotAt(at).scan(range, PAGE_KEYS));
      KeyDigest digest = audit.behind;
      for (KeyValue pair : page.pairs()) {
        digest = digest.plus(pair.key(), 1);
      }
      boolean more = page.continuation().filter(left.get(0)::contains).isPresent();
      if (more || left.size() > 1) {
        audit = audit.at(more ? page.continuation().get() : left.get(1).start(), digest);
        continue;
      }
      if (!digest.equals(expected.get(audit.part))) {
        mismatch.accept(audit.part);
      }
      PartId next = expected.higherKey(audit.part);
      audit = audit.atStartOf(next == null ? PartId.RAW : next);
    }
    return audit;
  }

  /** Returns the audit after a logged version of a key of the current part. */
  LogAudit after(LogVersion version) {
    return version.growth() != 0 && version.key().compareTo(Bytes.ofHex(key)) < 0
        ? new LogAudit(
            verifiedUpTo, passStart, part, key, behind.plus(version.key(), version.growth()))
        : this;
  }

  LogAudit atStartOf(PartId next) {
    return new LogAudit(verifiedUpTo, passStart, next, "", KeyDigest.EMPTY);
  }

  private LogAudit at(Bytes next, KeyDigest digest) {
    return new LogAudit(
        verifiedUpTo, passStart, part, HexFormat.of().formatHex(next.unsafeArray()), digest);
  }
}
