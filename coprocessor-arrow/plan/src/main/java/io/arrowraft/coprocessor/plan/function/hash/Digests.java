package io.arrowraft.coprocessor.plan.function.hash;

import io.arrowraft.coprocessor.plan.function.Formula;
import io.arrowraft.coprocessor.plan.function.RowFunction;
import io.arrowraft.table.DataType;
import io.arrowraft.table.DataType.Kind;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.zip.CRC32;

/** Digests of BINARY in lower-case hexadecimal digits, and its checksum. */
public final class Digests {
  private Digests() {}

  /** The function that has the name of its algorithm. */
  public static RowFunction of(String algorithm) {
    return new Formula(
        algorithm,
        DataType.STRING,
        (arguments, result) -> result.set(digest(algorithm, arguments.text(0))),
        Kind.BINARY);
  }

  /** SHA2(bytes, bits), where 0 stands for 256; NULL for a length that SHA-2 does not have. */
  public static RowFunction sha2() {
    return new Formula(
        "SHA2",
        DataType.STRING,
        (arguments, result) -> {
          int bits = arguments.number(1) == 0 ? 256 : (int) arguments.number(1);
          switch (bits) {
            case 224, 256, 384, 512 -> result.set(digest("SHA-" + bits, arguments.text(0)));
            default -> result.setNull();
          }
        },
        Kind.BINARY,
        Kind.INTEGER);
  }

  public static RowFunction crc32() {
    return new Formula(
        "CRC32",
        DataType.BIGINT,
        (arguments, result) -> {
          CRC32 checksum = new CRC32();
          RowFunction.Text value = arguments.text(0);
          checksum.update(value.array(), 0, value.length());
          result.set(checksum.getValue());
        },
        Kind.BINARY);
  }

  private static String digest(String algorithm, RowFunction.Text value) {
    try {
      MessageDigest digest = MessageDigest.getInstance(algorithm);
      digest.update(value.array(), 0, value.length());
      return HexFormat.of().formatHex(digest.digest());
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException(
          "no security provider of this Java has " + algorithm, missing);
    }
  }
}
