package io.arrowraft.pd.state;

import com.google.protobuf.ByteString;

/**
 * A service safe point, which keeps garbage collection from passing a timestamp.
 *
 * @param expiresAt expiry in seconds since the epoch; {@link Long#MAX_VALUE} for never
 * @param owner the identity or, without TLS, the host that last changed it; empty if unknown
 */
public record ServiceSafePointRecord(
    ByteString service, long safePoint, long expiresAt, String owner) {

  /**
   * Service id of the garbage collector's own safe point, which always exists and never expires.
   */
  public static final ByteString GC_WORKER = ByteString.copyFromUtf8("gc_worker");

  boolean isOwnedByAnother(String identity) {
    return owner.startsWith("CN=") && !owner.equals(identity);
  }

  boolean expired(long now) {
    return expiresAt <= now;
  }
}
