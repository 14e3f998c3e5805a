package io.arrowraft.kv.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.VirtualWorld;

/** Base class for transaction tests: a client of a fake cluster, and common helpers. */
abstract class TransactionFixture {
  final VirtualWorld world = new VirtualWorld();
  final FakeCluster cluster = new FakeCluster(world);
  final KvClient client = cluster.client();

  OptimisticTransaction begin() {
    return world.await(client.begin());
  }

  Timestamp put(String key, String value) {
    OptimisticTransaction transaction = begin();
    transaction.put(key(key), key(value));
    return world.await(transaction.commit());
  }

  String read(String key) {
    SnapshotReader snapshot = world.await(client.snapshot());
    return world.await(snapshot.get(key(key))).map(TransactionFixture::text).orElse(null);
  }

  static String text(Bytes bytes) {
    return new String(bytes.unsafeArray(), java.nio.charset.StandardCharsets.UTF_8);
  }

  static Bytes key(String text) {
    return Bytes.ofUtf8(text);
  }
}
