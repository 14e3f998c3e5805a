package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.MvccKeys;
import io.arrowraft.storage.mvcc.Write;
import java.util.ArrayList;
import java.util.List;

/** Collects a command's changes to locks, write records and long values. */
final class ModificationBuffer {
  private final List<Modification> modifications = new ArrayList<>();
  private long byteSize;

  List<Modification> modifications() {
    return modifications;
  }

  /** Returns the total size of the stored keys and values in bytes. */
  long byteSize() {
    return byteSize;
  }

  void addAll(ModificationBuffer others) {
    modifications.addAll(others.modifications);
    byteSize += others.byteSize;
  }

  void putLock(Bytes key, Lock lock) {
    put(ColumnFamily.LOCK, Memcomparable.encode(key), lock.encode());
  }

  void unlock(Bytes key) {
    delete(ColumnFamily.LOCK, Memcomparable.encode(key));
  }

  void putWrite(Bytes key, long commitTs, Write write) {
    put(ColumnFamily.WRITE, version(key, commitTs), write.encode());
  }

  void deleteWrite(Bytes key, long commitTs) {
    delete(ColumnFamily.WRITE, version(key, commitTs));
  }

  void putValue(Bytes key, long startTs, Bytes value) {
    put(ColumnFamily.DEFAULT, version(key, startTs), value.unsafeArray());
  }

  void deleteValue(Bytes key, long startTs) {
    delete(ColumnFamily.DEFAULT, version(key, startTs));
  }

  private static byte[] version(Bytes key, long timestamp) {
    return MvccKeys.withTimestamp(Memcomparable.encode(key), timestamp);
  }

  private void put(ColumnFamily family, byte[] key, byte[] value) {
    modifications.add(new Modification.Put(family, key, value));
    byteSize += key.length + (long) value.length;
    CommandTooLargeException.check("changes", byteSize);
  }

  private void delete(ColumnFamily family, byte[] key) {
    modifications.add(new Modification.Delete(family, key));
    byteSize += key.length;
  }
}
