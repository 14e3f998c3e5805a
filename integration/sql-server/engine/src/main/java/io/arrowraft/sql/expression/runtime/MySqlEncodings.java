package io.arrowraft.sql.expression.runtime;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.Warnings;
import io.arrowraft.sql.session.binlog.GtidSet;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.IllegalBlockSizeException;
import javax.crypto.spec.SecretKeySpec;
import org.apache.spark.unsafe.types.UTF8String;

/** Converts network addresses and UUIDs, and encrypts. A severity is one of {@link Warnings}. */
public final class MySqlEncodings {
  private static final Pattern IPV4 = Pattern.compile("\\d{1,3}+(?:\\.\\d{1,3}+){0,3}+");
  private static final Pattern IPV6_GROUP = Pattern.compile("\\p{XDigit}{1,4}");
  private static final Pattern UUID =
      Pattern.compile("\\p{XDigit}{32}|\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
  private static final int ADDRESS_LENGTH_MAX = 45;

  /** The size of an IPv6 address, a UUID and a key of AES-128. */
  private static final int WIDE_BYTES = 16;

  private MySqlEncodings() {}

  /** Returns a string with one character for each byte. */
  public static UTF8String byteCharacters(byte[] bytes) {
    return UTF8String.fromString(new String(bytes, StandardCharsets.ISO_8859_1));
  }

  /** Reverses {@link #byteCharacters}. */
  public static byte[] characterBytes(UTF8String text) {
    return text.toString().getBytes(StandardCharsets.ISO_8859_1);
  }

  private static <T> T checked(T result, String function, Object argument, int severity) {
    if (result == null) {
      Warnings.report(
          severity,
          SqlError.INVALID_FUNCTION_VALUE,
          "Incorrect value: '%s' for function %s"
              .formatted(
                  MySqlStrings.excerpt(UTF8String.fromString(argument.toString())), function));
    }
    return result;
  }

  /**
   * Returns the bytes of an address, or null. In a short form, the last number is the last byte.
   */
  private static byte[] ipv4(String text, boolean mayBeShort) {
    if (!IPV4.matcher(text).matches()) {
      return null;
    }
    int[] parts = Stream.of(text.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
    byte[] bytes = new byte[Integer.BYTES];
    for (int i = 0; i < parts.length; i++) {
      bytes[i == parts.length - 1 ? bytes.length - 1 : i] = (byte) parts[i];
    }
    return (mayBeShort || parts.length == bytes.length)
            && IntStream.of(parts).allMatch(part -> part < 256)
        ? bytes
        : null;
  }

  private static byte[] ipv6(String text) {
    String[] halves = text.split("::", 2);
    if (text.length() > ADDRESS_LENGTH_MAX) {
      return null;
    }
    byte[] head = groups(halves[0], halves.length == 1);
    byte[] tail = halves.length == 1 ? new byte[0] : groups(halves[1], true);
    if (head == null
        || tail == null
        || (halves.length == 1
            ? head.length != WIDE_BYTES
            : head.length + tail.length >= WIDE_BYTES)) {
      return null;
    }
    return ByteBuffer.allocate(WIDE_BYTES).put(head).put(WIDE_BYTES - tail.length, tail).array();
  }

  private static byte[] groups(String text, boolean mayEndWithIpv4) {
    ByteBuffer bytes = ByteBuffer.allocate(2 * ADDRESS_LENGTH_MAX);
    String[] groups = text.isEmpty() ? new String[0] : text.split(":", -1);
    for (int i = 0; i < groups.length; i++) {
      byte[] embedded = mayEndWithIpv4 && i == groups.length - 1 ? ipv4(groups[i], false) : null;
      if (embedded != null) {
        bytes.put(embedded);
      } else if (IPV6_GROUP.matcher(groups[i]).matches()) {
        bytes.putShort((short) Integer.parseInt(groups[i], 16));
      } else {
        return null;
      }
    }
    return Arrays.copyOf(bytes.array(), bytes.position());
  }

  public static boolean isIpv4(UTF8String text) {
    return ipv4(text.toString(), false) != null;
  }

  public static boolean isIpv6(UTF8String text) {
    return ipv6(text.toString()) != null;
  }

  public static UTF8String gtidSubtract(UTF8String set, UTF8String other) {
    return UTF8String.fromString(
        GtidSet.parse(set.toString()).removeAll(GtidSet.parse(other.toString())).toString());
  }

  public static boolean gtidSubset(UTF8String set, UTF8String other) {
    return gtidSubtract(set, other).numBytes() == 0;
  }

  public static Long ipv4Number(UTF8String text, int severity) {
    byte[] bytes = checked(ipv4(text.toString(), true), "inet_aton", text, severity);
    return bytes == null ? null : new BigInteger(1, bytes).longValue();
  }

  public static UTF8String ipv4Text(long number, int severity) {
    return checked(
        number >>> Integer.SIZE == 0 ? UTF8String.fromString(dotted((int) number)) : null,
        "inet_ntoa",
        number,
        severity);
  }

  private static String dotted(int address) {
    return (address >>> 24)
        + "."
        + ((address >> 16) & 255)
        + "."
        + ((address >> 8) & 255)
        + "."
        + (address & 255);
  }

  public static byte[] addressBytes(UTF8String text, int severity) {
    return checked(
        isIpv4(text) ? ipv4(text.toString(), false) : ipv6(text.toString()),
        "inet6_aton",
        text,
        severity);
  }

  public static UTF8String addressText(byte[] bytes, int severity) {
    ByteBuffer address = ByteBuffer.wrap(bytes);
    String text =
        bytes.length == Integer.BYTES
            ? dotted(address.getInt())
            : bytes.length == WIDE_BYTES ? ipv6Text(address) : null;
    return checked(
        UTF8String.fromString(text), "inet6_ntoa", UTF8String.fromBytes(bytes), severity);
  }

  /** Omits the first of the longest runs of zeros. */
  private static String ipv6Text(ByteBuffer address) {
    String text =
        IntStream.range(0, WIDE_BYTES / 2)
            .mapToObj(i -> Integer.toHexString(address.getChar(2 * i)))
            .collect(Collectors.joining(":", ":", ":"));
    if (text.startsWith(":0:0:0:0:0:ffff:")) {
      return "::ffff:" + dotted(address.getInt(12));
    } else if (text.startsWith(":0:0:0:0:0:0:") && address.getChar(12) != 0) {
      return "::" + dotted(address.getInt(12));
    }
    for (int zeros = WIDE_BYTES / 2; zeros > 0 && !text.contains("::"); zeros--) {
      text = text.replaceFirst(":0".repeat(zeros) + ":", "::");
    }
    return text.substring(
        text.startsWith("::") ? 0 : 1, text.length() - (text.endsWith("::") ? 0 : 1));
  }

  public static boolean isUuid(UTF8String value) {
    String text = value.toString();
    boolean braced = text.length() == 38 && text.startsWith("{") && text.endsWith("}");
    return UUID.matcher(braced ? text.substring(1, 37) : text).matches();
  }

  /** Implements {@code UUID_TO_BIN}. A swap moves the high bits of the time to the front. */
  public static byte[] uuidBytes(UTF8String text, boolean swap) {
    String hex =
        checked(isUuid(text) ? text : null, "uuid_to_bin", text, Warnings.FAIL)
            .toString()
            .replaceAll("[-{}]", "");
    return HexFormat.of()
        .parseHex(
            swap
                ? hex.substring(12, 16)
                    + hex.substring(8, 12)
                    + hex.substring(0, 8)
                    + hex.substring(16)
                : hex);
  }

  public static UTF8String uuidText(byte[] bytes, boolean swap) {
    String hex =
        HexFormat.of()
            .formatHex(
                checked(
                    bytes.length == WIDE_BYTES ? bytes : null,
                    "bin_to_uuid",
                    UTF8String.fromBytes(bytes),
                    Warnings.FAIL));
    return UTF8String.fromString(
        swap
            ? hex.replaceFirst("(.{4})(.{4})(.{8})(.{4})", "$3-$2-$1-$4-")
            : hex.replaceFirst("(.{8})(.{4})(.{4})(.{4})", "$1-$2-$3-$4-"));
  }

  /** Applies MySQL's default, AES-128 in ECB mode. Returns NULL if the data cannot be decrypted. */
  public static byte[] aes(byte[] data, byte[] password, boolean encrypt)
      throws GeneralSecurityException {
    byte[] key = new byte[WIDE_BYTES];
    for (int i = 0; i < password.length; i++) {
      key[i % key.length] ^= password[i];
    }
    @SuppressWarnings("InsecureCryptoUsage") // Existing data was encrypted in this mode.
    Cipher cipher = Cipher.getInstance("AES/ECB/PKCS5Padding");
    cipher.init(encrypt ? Cipher.ENCRYPT_MODE : Cipher.DECRYPT_MODE, new SecretKeySpec(key, "AES"));
    try {
      return encrypt || data.length > 0 ? cipher.doFinal(data) : null;
    } catch (BadPaddingException | IllegalBlockSizeException wrongKey) {
      return null;
    }
  }
}
