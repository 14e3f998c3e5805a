package io.arrowraft.sql.mysql;

import io.arrowraft.sql.mysql.wire.PacketWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;

/** Generates valid requests, and corrupts some of them in the ways that break decoders. */
final class PacketGenerator {
  /** The number of placeholders of {@link #PREPARED}. */
  static final int PLACEHOLDERS = 2;

  static final String PREPARED = "SELECT ? AS a, ? AS b FROM t";

  private static final int[] TYPES = {0, 1, 2, 3, 4, 5, 6, 7, 8, 10, 11, 12, 16, 246, 252, 254};
  private static final List<String> LENGTHS =
      List.of("fb", "ff", "fcffff", "fdffffff", "feffffff7f00000000", "feffffffffffffffff", "00");
  private static final List<String> DECIMALS =
      List.of("1.50", "-0", "1E999999999", "1E-99999", "x");
  private static final List<String> STATEMENTS =
      List.of(
          PREPARED,
          "SELECT id, 'a', 1.5 FROM t WHERE id = 1",
          "BEGIN; UPDATE t SET n = n + 1 WHERE id = 2",
          "SET NAMES latin1",
          "SET autocommit = 0",
          "SHOW GRANTS FOR 'root'@'%'",
          "SHOW WARNINGS");

  private final SplittableRandom random;

  PacketGenerator(long seed) {
    this.random = new SplittableRandom(seed);
  }

  boolean oneIn(int chances) {
    return random.nextInt(chances) == 0;
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  byte[] noise(int lengthMax) {
    byte[] bytes = new byte[random.nextInt(lengthMax + 1)];
    random.nextBytes(bytes);
    return bytes;
  }

  byte[] login(String namespace) {
    int capabilities = random.nextInt() & (oneIn(8) ? -1 : ~Capability.SSL);
    return RawClient.login(
        capabilities,
        oneIn(4) ? random.nextInt(256) : 255,
        any(List.of("root", "nobody", "")),
        Arrays.copyOf(noise(32), any(List.of(0, 1, 20, 32, 300))),
        namespace,
        any(List.of(Sha2Authentication.PLUGIN, "mysql_native_password", "")));
  }

  /** Returns a command. The connection's first prepared statement is {@link #PREPARED}. */
  byte[] command() {
    PacketWriter out = RawClient.packet();
    int statement = oneIn(8) ? random.nextInt(4) : 1;
    switch (random.nextInt(12)) {
      case 0, 1 -> out.int1(ConnectionCommands.QUERY).ascii(any(STATEMENTS));
      case 2 -> out.int1(ConnectionCommands.STMT_PREPARE).ascii(any(STATEMENTS));
      case 3, 4, 5, 6 -> {
        out.int1(ConnectionCommands.STMT_EXECUTE).int4(statement);
        out.int1(random.nextInt(2)).int4(1).bytes(arguments());
      }
      case 7 -> out.int1(ConnectionCommands.STMT_SEND_LONG_DATA).int4(statement).bytes(longData());
      case 8 -> out.int1(ConnectionCommands.STMT_FETCH).int4(statement).int4(random.nextInt(-1, 3));
      case 9 ->
          out.int1(ConnectionCommands.CHANGE_USER)
              .ascii("root")
              .zeros(3)
              .int2(255)
              .ascii(Sha2Authentication.PLUGIN);
      default -> out.int1(random.nextInt(2, 0x22)).int4(statement).bytes(noise(4));
    }
    return out.take();
  }

  byte[] longData() {
    return RawClient.packet().int2(random.nextInt(3)).bytes(noise(oneIn(4) ? 40_000 : 9)).take();
  }

  byte[] arguments() {
    int[] types = random.ints(PLACEHOLDERS, 0, TYPES.length).map(i -> TYPES[i]).toArray();
    PacketWriter out = RawClient.packet().int1(oneIn(8) ? 1 : 0).int1(oneIn(8) ? 0 : 1);
    Arrays.stream(types).forEach(type -> out.int1(type).int1(oneIn(4) ? 0x80 : 0));
    for (int type : types) {
      long bits = oneIn(2) ? random.nextLong() : -1;
      switch (type) {
        case 1, 2, 8 -> out.integer(bits, type);
        case 3, 4 -> out.integer(bits, 4);
        case 5 -> out.integer(bits, 8);
        case 6 -> {}
        case 7, 10, 11, 12 -> out.lengthEncoded(time(type == 11));
        case 0, 246 -> out.lengthEncoded(any(DECIMALS).getBytes(StandardCharsets.US_ASCII));
        default -> out.lengthEncoded(noise(300));
      }
    }
    return out.take();
  }

  private byte[] time(boolean duration) {
    byte[] fields = new byte[any(duration ? List.of(0, 8, 12) : List.of(0, 4, 7, 11, 13))];
    for (int i = 0; i < fields.length; i++) {
      fields[i] = (byte) (i == 10 || i == 11 ? 0 : random.nextInt(14));
    }
    return fields;
  }

  /** Returns the bytes unchanged, or with one corruption. */
  byte[] corrupt(byte[] valid) {
    int at = random.nextInt(valid.length + 1);
    byte[] head = Arrays.copyOf(valid, at);
    byte[] tail = Arrays.copyOfRange(valid, Math.min(valid.length, at + 1), valid.length);
    PacketWriter out = RawClient.packet().bytes(head);
    return switch (random.nextInt(10)) {
      case 0 -> head;
      case 1 -> out.bytes(tail).take();
      case 2 -> out.bytes(noise(3)).bytes(tail).take();
      case 3 -> out.bytes(HexFormat.of().parseHex(any(LENGTHS))).bytes(tail).take();
      default -> valid;
    };
  }

  /** Frames a payload, and occasionally corrupts the header. */
  byte[] frame(int sequence, byte[] payload) {
    byte[] frame = RawClient.frame(sequence, payload);
    if (oneIn(30)) {
      frame[random.nextInt(4)] = (byte) random.nextInt();
    }
    return frame;
  }
}
