package io.arrowraft.sql.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.encoding.ClientCharset;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.mysql.wire.ConnectionMemory;
import io.arrowraft.sql.mysql.wire.PacketMemoryPool;
import io.arrowraft.sql.mysql.wire.PacketReader;
import io.arrowraft.sql.mysql.wire.PacketWriter;
import io.arrowraft.sql.mysql.wire.Payload;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.testing.SqlFixture;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Sends corrupt requests to the decoders and to a server. A failure names its seed, which {@code
 * -Dfuzz.seed=N -Dfuzz.runs=1} replays.
 */
class ProtocolFuzzIT {
  private static final long FIRST_SEED = Long.getLong("fuzz.seed", 0);
  private static final int RUNS = Integer.getInteger("fuzz.runs", 60);
  private static final int DECODER_RUNS_PER_RUN = 100;
  private static final int COMMANDS_PER_CONNECTION = 8;
  private static final long POOL_BYTES = 1 << 20;

  @Test
  void decodersRejectInvalidInputWithAnSqlError() {
    fuzzDecoders(FIRST_SEED, RUNS * DECODER_RUNS_PER_RUN);
  }

  @Test
  void serverSurvivesInvalidInputWithoutLeaks() throws Exception {
    fuzzServer(FIRST_SEED, RUNS);
  }

  @Test
  @Tag("nightly")
  void survivesManyFreshSeeds() throws Exception {
    long seed = new SplittableRandom().nextLong(1L << 60);
    fuzzDecoders(seed, 500_000);
    fuzzServer(seed, 3_000);
  }

  private static void fuzzDecoders(long firstSeed, int runs) {
    for (long seed = firstSeed; seed < firstSeed + runs; seed++) {
      try {
        decode(new PacketGenerator(seed));
      } catch (IOException | RuntimeException | AssertionError failure) {
        throw new AssertionError("Seed " + seed, failure);
      }
    }
  }

  private static void decode(PacketGenerator generator) throws IOException {
    PacketMemoryPool pool = new PacketMemoryPool(POOL_BYTES);
    ClientCharset charset = generator.oneIn(4) ? ClientCharset.LATIN1 : ClientCharset.UTF8;
    StatementArguments arguments =
        new StatementArguments(PacketGenerator.PLACEHOLDERS, new ConnectionMemory(pool), 30_000);
    feed(generator, generator.login("db"), in -> Login.ofHandshake(in.int4(), in).changeUser(in));
    feed(generator, generator.command(), in -> SqlText.split(charset.decodeStatement(in.rest())));
    if (generator.oneIn(4)) {
      feed(generator, generator.longData(), arguments::appendLongData);
    }
    for (int i = 0; i < 2; i++) {
      feed(generator, generator.arguments(), in -> arguments.read(in, charset));
      arguments.clearLongData();
    }
    assertThat(pool.reservedBytes()).isZero();
  }

  private static void feed(PacketGenerator generator, byte[] valid, Consumer<Payload> decoder)
      throws IOException {
    byte[] frame = generator.frame(0, generator.corrupt(valid));
    PacketMemoryPool pool = new PacketMemoryPool(POOL_BYTES);
    try {
      decoder.accept(
          new PacketReader(new ByteArrayInputStream(frame)::read, new ConnectionMemory(pool))
              .read(0, Integer.MAX_VALUE));
    } catch (SqlException rejected) {
      assertThat(rejected.error()).isNotIn(SqlError.INTERNAL, SqlError.MEMORY_LIMIT);
    } catch (EOFException truncated) {
      // The header declared more bytes than the packet has.
    }
    assertThat(pool.reservedBytes()).isLessThanOrEqualTo(2L * frame.length);
  }

  private static void fuzzServer(long firstSeed, int runs) throws Exception {
    String namespace = SqlFixture.newNamespace();
    try (MySqlFixture server = MySqlFixture.start(settings -> settings)) {
      try (RawClient client = RawClient.root(server.port(), namespace)) {
        client.query("CREATE TABLE t (id INT PRIMARY KEY, n INT)");
        client.query("INSERT INTO t VALUES (1, 1), (2, 2)");
      }
      for (long seed = firstSeed; seed < firstSeed + runs; seed++) {
        try {
          PacketGenerator generator = new PacketGenerator(seed);
          fuzzHandshake(generator, server, namespace);
          fuzzCommands(generator, server, namespace);
          server.assertNothingIsLeaked();
        } catch (IOException | RuntimeException | AssertionError failure) {
          throw new AssertionError("Seed " + seed, failure);
        }
      }
      try (RawClient client = RawClient.root(server.port(), namespace)) {
        assertThat(client.query("SELECT count(*) FROM (SELECT id FROM t) u"))
            .containsExactly("2", "EOF 2");
        assertThat(client.query("UPDATE t SET n = 0")).containsExactly("OK 2");
      }
    }
  }

  private static void fuzzHandshake(
      PacketGenerator generator, MySqlFixture server, String namespace) throws IOException {
    PacketWriter input = RawClient.packet();
    input.bytes(generator.frame(1, generator.corrupt(generator.login(namespace))));
    for (int sequence = 3; sequence <= 7; sequence += 2) {
      input.bytes(
          generator.frame(sequence, generator.oneIn(2) ? new byte[] {2} : generator.noise(256)));
    }
    try (RawClient client = new RawClient(server.port())) {
      sendAndCheck(client, input.take());
    }
  }

  private static void fuzzCommands(PacketGenerator generator, MySqlFixture server, String namespace)
      throws IOException {
    PacketWriter input = RawClient.packet();
    for (int i = 0; i < COMMANDS_PER_CONNECTION; i++) {
      input.bytes(generator.frame(0, generator.corrupt(generator.command())));
    }
    try (RawClient client = RawClient.root(server.port(), namespace)) {
      client.prepare(PacketGenerator.PREPARED);
      sendAndCheck(client, input.take());
    }
  }

  /**
   * Requires responses without an internal error, and then the end of the connection. The padding
   * keeps the server from seeing the end of the input early, which would cancel statements.
   */
  private static void sendAndCheck(RawClient client, byte[] input) throws IOException {
    try {
      client.socket.getOutputStream().write(Arrays.copyOf(input, input.length + 66_000));
      client.socket.shutdownOutput();
      while (true) {
        byte[] packet = client.receive().rest();
        if (packet.length > 0 && packet[0] == (byte) 0xFF) {
          assertThat(RawClient.summary(packet))
              .as(new String(packet, StandardCharsets.UTF_8))
              .isNotEqualTo("ERROR " + SqlError.INTERNAL.number());
        }
      }
    } catch (EOFException | SocketException closed) {
      // A timeout is another exception, which fails the test.
    }
  }
}
