package io.arrowraft.pd.etcd;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.pd.EtcdLease;
import io.arrowraft.proto.pd.EtcdRecord;
import io.arrowraft.proto.pd.EtcdRevisions;
import io.arrowraft.proto.pd.EtcdVersion;
import java.nio.ByteBuffer;

/**
 * A put or deletion of one persisted record.
 *
 * <p>The key is {@code v <revision> <order>} for a version, {@code l <id>} for a lease, and {@code
 * m} for the current and compacted revisions. Numbers are big-endian.
 *
 * @param value the new value, or null to delete the record
 */
public record StoredRecord(ByteString key, EtcdRecord value) {
  private static final ByteString REVISIONS = ByteString.copyFromUtf8("m");

  static StoredRecord of(Version version) {
    return new StoredRecord(
        ByteString.copyFrom(
            ByteBuffer.allocate(13)
                .put((byte) 'v')
                .putLong(version.revision())
                .putInt(version.order())
                .flip()),
        EtcdRecord.newBuilder()
            .setVersion(
                EtcdVersion.newBuilder()
                    .setPair(version.pair())
                    .setDeleted(version.deleted())
                    .setOrder(version.order()))
            .build());
  }

  static StoredRecord of(EtcdLease lease) {
    return new StoredRecord(
        ByteString.copyFrom(ByteBuffer.allocate(9).put((byte) 'l').putLong(lease.getId()).flip()),
        EtcdRecord.newBuilder().setLease(lease).build());
  }

  static StoredRecord of(EtcdRevisions revisions) {
    return new StoredRecord(REVISIONS, EtcdRecord.newBuilder().setRevisions(revisions).build());
  }

  /** Returns the deletion of this record. */
  StoredRecord deletion() {
    return new StoredRecord(key, null);
  }
}
