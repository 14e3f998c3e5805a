package io.arrowraft.function.hash;

import static io.arrowraft.table.DataType.Kind.BINARY;
import static io.arrowraft.table.DataType.Kind.STRING;

import io.arrowraft.function.Scalar;
import io.arrowraft.function.SqlType;
import io.arrowraft.function.Text;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** Digests and checksums of bytes. Digests are returned as lowercase hexadecimal strings. */
public final class Digests {
  private Digests() {}

  /** Returns the MD5 digest. */
  @Scalar("md5")
  public static String md5(@SqlType({STRING, BINARY}) Text value) {
    return digest("MD5", value);
  }

  /** Returns the SHA-1 digest. */
  @Scalar("sha1")
  public static String sha1(@SqlType({STRING, BINARY}) Text value) {
    return digest("SHA-1", value);
  }

  /**
   * Returns the SHA-2 digest with 224, 256, 384 or 512 bits. A length of 0 means 256, and any other
   * gives NULL.
   */
  @Scalar("sha2")
  public static @Nullable String sha2(@SqlType({STRING, BINARY}) Text value, int bits) {
    return switch (bits) {
      case 0, 256 -> digest("SHA-256", value);
      case 224, 384, 512 -> digest("SHA-" + bits, value);
      default -> null;
    };
  }

  /** Returns the CRC-32 checksum. */
  @Scalar("crc32")
  public static long crc32(@SqlType({STRING, BINARY}) Text value) {
    CRC32 checksum = new CRC32();
    checksum.update(value.array(), value.offset(), value.length());
    return checksum.getValue();
  }

  private static String digest(String algorithm, Text value) {
    try {
      MessageDigest digest = MessageDigest.getInstance(algorithm);
      digest.update(value.array(), value.offset(), value.length());
      return HexFormat.of().formatHex(digest.digest());
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException(
          "No security provider in this JVM supports " + algorithm, missing);
    }
  }
}
