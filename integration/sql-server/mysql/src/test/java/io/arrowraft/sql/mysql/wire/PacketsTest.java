package io.arrowraft.sql.mysql.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PacketsTest {
  private static final long POOL_BYTES = 1L << 30;

  private final PacketMemoryPool pool = new PacketMemoryPool(POOL_BYTES);

  private PacketReader reader(byte[] bytes) {
    return new PacketReader(new ByteArrayInputStream(bytes)::read, new ConnectionMemory(pool));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 16_384, 16_385, 0xFF_FFFE, 0xFF_FFFF, 0x100_0000, 2 * 0xFF_FFFF})
  void splitsAndJoinsPayloadsAtTheLimitOfAPacket(int length) throws IOException {
    byte[] payload = new byte[length];
    new SplittableRandom(length).nextBytes(payload);
    ByteArrayOutputStream wire = new ByteArrayOutputStream();
    PacketWriter out = new PacketWriter(wire::write);
    out.setSequence(254);
    out.begin().int1(1).end();
    out.begin().bytes(payload).end();
    out.begin().ascii("discarded");
    out.begin().int1(2).end();
    out.flush();
    assertThat(wire.size()).isEqualTo(5 + length + 4 * (1 + length / 0xFF_FFFF) + 5);

    PacketReader in = reader(wire.toByteArray());
    assertThat(in.read(254, 1).rest()).containsExactly(1);
    assertThat(Arrays.mismatch(in.read(in.nextSequence(), length).rest(), payload)).isEqualTo(-1);
    assertThat(in.read(in.nextSequence(), 1).rest()).containsExactly(2);
    assertThat(pool.reservedBytes()).isZero();
  }

  @Test
  void allocatesOnlyForBytesThatHaveArrived() {
    byte[] truncated = Arrays.copyOf(new byte[] {-1, -1, -1, 0}, 40_000);
    assertThrows(EOFException.class, () -> reader(truncated).read(0, Integer.MAX_VALUE));
    assertThat(pool.reservedBytes()).isLessThan(2L * truncated.length);
  }

  @Test
  void keepsTheInputThatArrivesDuringACommandInOrder() throws IOException {
    byte[] sent = new byte[1_500];
    new SplittableRandom(1).nextBytes(sent);
    AtomicInteger closed = new AtomicInteger();
    WatchedInput input = new WatchedInput(new ByteArrayInputStream(sent), closed::incrementAndGet);
    Queue<Runnable> tasks = new ArrayDeque<>();
    input.setBusy(true);
    input.check(tasks::add);
    assertThat(tasks).as("a short command is not watched").isEmpty();
    for (int i = 0; i < 3; i++) {
      assertThat(closed.get()).isZero();
      input.check(tasks::add);
      input.check(tasks::add);
      assertThat(tasks).hasSize(1);
      tasks.remove().run();
    }
    assertThat(closed.get()).isOne();
    input.setBusy(false);
    assertThat(input.readAllBytes()).isEqualTo(sent);
  }
}
