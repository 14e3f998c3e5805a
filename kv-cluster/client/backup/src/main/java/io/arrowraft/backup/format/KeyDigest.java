package io.arrowraft.backup.format;

import io.arrowraft.keys.Bytes;
import java.util.zip.CRC32;

/**
 * A digest of a set of keys that can be updated incrementally for insertions and deletions.
 *
 * @param crcSum the sum of the CRC-32 of each key, modulo 2^32
 */
public record KeyDigest(long count, long crcSum) {
  public static final KeyDigest EMPTY = new KeyDigest(0, 0);

  /** Adds the digest of other keys, or of changes. */
  public KeyDigest plus(KeyDigest other) {
    return new KeyDigest(count + other.count, (crcSum + other.crcSum) & 0xFFFF_FFFFL);
  }

  /** Returns the digest after a key was inserted (1), deleted (-1) or updated (0). */
  public KeyDigest plus(Bytes key, int growth) {
    CRC32 crc = new CRC32();
    crc.update(key.unsafeArray());
    return new KeyDigest(count + growth, (crcSum + growth * crc.getValue()) & 0xFFFF_FFFFL);
  }
}
