package io.arrowraft.catalog.reclaim;

import io.arrowraft.catalog.lease.SchemaLease;
import io.arrowraft.catalog.proto.CatalogProtos;
import io.arrowraft.catalog.record.CatalogRecords;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.Wire;

/**
 * Persistent task to delete the key range of a dropped table or index.
 *
 * @param droppedBy a timestamp at which the drop was observed; 0 until a client first examines the
 *     task
 * @param next the first key that may not have been deleted yet; empty until deletion starts
 * @param owner id of the run that is deleting the range; 0 if there is none
 * @param ownedUntilMillis placement driver time after which another client may take over
 */
public record DeleteRangeTask(
    long id, KeyRange keys, long droppedBy, Bytes next, long owner, long ownedUntilMillis) {

  public static DeleteRangeTask of(long id, KeyRange keys) {
    return new DeleteRangeTask(id, keys, 0, Bytes.EMPTY, 0, 0);
  }

  DeleteRangeTask seenDroppedAt(Timestamp at) {
    return droppedBy != 0
        ? this
        : new DeleteRangeTask(id, keys, at.value(), next, owner, ownedUntilMillis);
  }

  DeleteRangeTask ownedBy(long newOwner, long untilMillis) {
    return new DeleteRangeTask(id, keys, droppedBy, next, newOwner, untilMillis);
  }

  DeleteRangeTask at(Bytes newNext) {
    return new DeleteRangeTask(id, keys, droppedBy, newNext, owner, ownedUntilMillis);
  }

  /**
   * Returns whether the range can be deleted at the given GC safe point, which must be past the end
   * of the last schema lease from before the drop. A reader at or above the safe point then sees no
   * table or index with these keys. A writer that still uses the old schema started below the safe
   * point, so it can no longer acquire locks.
   */
  boolean isDue(Timestamp safePoint) {
    return droppedBy != 0
        && safePoint.value() > SchemaLease.endOf(new Timestamp(droppedBy)).value();
  }

  boolean isOwnedByOther(long me, Timestamp now) {
    return owner != 0 && owner != me && ownedUntilMillis > now.physicalMillis();
  }

  Bytes start() {
    return Bytes.wrap(keys.start().toByteArray());
  }

  Bytes end() {
    return Bytes.wrap(keys.end().toByteArray());
  }

  Bytes encode() {
    return CatalogRecords.encode(
        CatalogProtos.DeleteRangeTask.newBuilder()
            .setStart(Wire.of(start()))
            .setEnd(Wire.of(end()))
            .setDroppedBy(droppedBy)
            .setNext(Wire.of(next))
            .setOwner(owner)
            .setOwnedUntilMillis(ownedUntilMillis)
            .build());
  }

  public static DeleteRangeTask decode(long id, Bytes stored) {
    return CatalogRecords.decode(
        "delete-range task " + id,
        stored,
        CatalogProtos.DeleteRangeTask.parser(),
        in ->
            new DeleteRangeTask(
                id,
                new KeyRange(Wire.of(in.getStart()), Wire.of(in.getEnd())),
                in.getDroppedBy(),
                Wire.of(in.getNext()),
                in.getOwner(),
                in.getOwnedUntilMillis()));
  }
}
