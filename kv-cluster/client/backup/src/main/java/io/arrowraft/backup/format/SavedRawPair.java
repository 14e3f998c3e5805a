package io.arrowraft.backup.format;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.raw.AsyncRawClient;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/**
 * A raw pair with its expiry time, which precedes the value in a backup file.
 *
 * @param expiresAtSeconds seconds since the Unix epoch on the placement driver's clock, or 0 if the
 *     pair never expires
 */
public record SavedRawPair(KeyValue pair, long expiresAtSeconds) {
  /** Maximum number of concurrent requests. Reading or writing a TTL takes one request per key. */
  public static final int IN_FLIGHT_MAX = 256;

  public static SavedRawPair of(KeyValue pair, Duration ttl, Timestamp now) {
    return new SavedRawPair(pair, ttl.isZero() ? 0 : now.physicalMillis() / 1000 + ttl.toSeconds());
  }

  public static SavedRawPair decode(KeyValue saved) {
    byte[] bytes = saved.value().unsafeArray();
    Bytes value = Bytes.wrap(Arrays.copyOfRange(bytes, Long.BYTES, bytes.length));
    return new SavedRawPair(new KeyValue(saved.key(), value), ByteBuffer.wrap(bytes).getLong());
  }

  KeyValue encode() {
    ByteBuffer saved = ByteBuffer.allocate(Long.BYTES + pair.value().length());
    saved.putLong(expiresAtSeconds).put(pair.value().unsafeArray());
    return new KeyValue(pair.key(), Bytes.wrap(saved.array()));
  }

  public boolean expires() {
    return expiresAtSeconds != 0;
  }

  /** Writes the pair with its remaining TTL, unless it has already expired. */
  public CompletableFuture<Void> putUnlessExpired(AsyncRawClient raw, Timestamp now) {
    long left = expiresAtSeconds - now.physicalMillis() / 1000;
    return left > 0
        ? raw.put(pair.key(), pair.value(), Duration.ofSeconds(left))
        : CompletableFuture.completedFuture(null);
  }
}
