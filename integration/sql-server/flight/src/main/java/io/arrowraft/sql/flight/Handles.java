package io.arrowraft.sql.flight;

import com.google.protobuf.ByteString;
import java.security.SecureRandom;

/**
 * Creates the identifiers that clients receive. They are unguessable, and carry no information:
 * each is only a key in a map of the session that created it.
 */
final class Handles {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int BYTES = 24;

  private Handles() {}

  static ByteString next() {
    byte[] bytes = new byte[BYTES];
    RANDOM.nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }
}
