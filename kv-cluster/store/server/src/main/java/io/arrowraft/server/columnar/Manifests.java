package io.arrowraft.server.columnar;

import com.google.protobuf.ByteString;
import io.arrowraft.coprocessor.columnar.delta.Change;
import io.arrowraft.coprocessor.columnar.delta.Delta;
import io.arrowraft.coprocessor.columnar.directory.Chunk;
import io.arrowraft.coprocessor.columnar.directory.ChunkHeader;
import io.arrowraft.coprocessor.columnar.directory.ChunkPart;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.proto.store.ChunkManifest;
import io.arrowraft.proto.store.StoredChunk;
import io.arrowraft.proto.store.StoredMark;
import io.arrowraft.proto.store.StoredPart;
import java.util.List;
import java.util.Map;

/**
 * Serializes a region's chunk directory. For each chunk's delta, only the changed keys and their
 * commit timestamps are stored, not the values.
 */
final class Manifests {
  private Manifests() {}

  static ChunkManifest encode(long index, List<Chunk> chunks) {
    return ChunkManifest.newBuilder()
        .setIndex(index)
        .addAllChunks(chunks.stream().map(Manifests::stored).toList())
        .build();
  }

  /**
   * Decodes the chunks of a manifest.
   *
   * @throws io.arrowraft.coprocessor.plan.PlanException if a column is of a kind that this version
   *     does not support
   */
  static List<Chunk> decode(ChunkManifest manifest, long now) {
    return manifest.getChunksList().stream()
        .map(stored -> chunk(stored, manifest.getIndex(), now))
        .toList();
  }

  private static StoredChunk stored(Chunk chunk) {
    ChunkHeader header = chunk.header();
    StoredChunk.Builder stored =
        StoredChunk.newBuilder()
            .setTableId(header.tableId())
            .setStartKey(wire(header.range().start()))
            .setEndKey(wire(header.range().end()))
            .setRows(header.rows())
            .setRowBytes(header.rowBytes())
            .setHorizon(chunk.delta().horizon())
            .setKeys(stored(chunk.keys()));
    chunk
        .columns()
        .forEach((column, part) -> stored.addColumns(stored(part).setScan(scanOf(header, column))));
    chunk
        .delta()
        .forEach(
            (key, change) ->
                stored.addMarks(
                    StoredMark.newBuilder().setKey(wire(key)).setCommitTs(change.commitTs())));
    return stored.build();
  }

  private static StoredPart.Builder stored(ChunkPart part) {
    return StoredPart.newBuilder()
        .setId(part.id())
        .setSize(part.bytes())
        .setChecksum(part.checksum());
  }

  private static ByteString scanOf(ChunkHeader header, ScanColumn column) {
    TableScan scan = new TableScan(header.tableId(), List.of(column), false);
    return ByteString.copyFrom(PlanCodec.encode(PlanRequest.of(Plan.of(scan))));
  }

  private static Chunk chunk(StoredChunk stored, long index, long now) {
    Delta delta = new Delta(stored.getHorizon());
    for (StoredMark mark : stored.getMarksList()) {
      delta.add(Bytes.wrap(mark.getKey().toByteArray()), Change.mark(mark.getCommitTs()));
    }
    KeyRange range =
        KeyRange.of(stored.getStartKey().toByteArray(), stored.getEndKey().toByteArray());
    ChunkHeader header =
        new ChunkHeader(stored.getTableId(), range, stored.getRows(), stored.getRowBytes());
    Chunk chunk = new Chunk(header, part(stored.getKeys()), delta, index, now);
    for (StoredPart part : stored.getColumnsList()) {
      List<ScanColumn> scanned =
          PlanCodec.decode(part.getScan().toByteArray()).plan().scan().columns();
      chunk.addColumns(scanned, Map.of(scanned.get(0), part(part)));
    }
    return chunk;
  }

  private static ChunkPart part(StoredPart stored) {
    return new ChunkPart(stored.getId(), stored.getSize(), stored.getChecksum());
  }

  private static ByteString wire(Bytes bytes) {
    return ByteString.copyFrom(bytes.unsafeArray());
  }
}
