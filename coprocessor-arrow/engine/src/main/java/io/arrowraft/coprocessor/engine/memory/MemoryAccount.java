package io.arrowraft.coprocessor.engine.memory;

import java.util.function.LongConsumer;

/**
 * The account from which an execution reserves memory, on or off the heap, before allocating it. On
 * a store, all executions share one pool. Each execution has a separate view of the pool, which it
 * uses from one thread at a time.
 */
public interface MemoryAccount {
  /** An unlimited account, for executions that do not share a memory pool. */
  MemoryAccount UNSHARED = of(bytes -> {}, bytes -> {});

  /** Returns an account that never refuses optional memory: {@code reserve} succeeds or throws. */
  static MemoryAccount of(LongConsumer reserve, LongConsumer release) {
    return new MemoryAccount() {
      @Override
      public boolean tryGrow(long bytes) {
        grow(bytes);
        return true;
      }

      @Override
      public void grow(long bytes) {
        reserve.accept(bytes);
      }

      @Override
      public void shrink(long bytes) {
        release.accept(bytes);
      }
    };
  }

  /**
   * Tries to reserve optional memory. If this fails, the execution can emit a partial result
   * instead.
   *
   * @param bytes the number of bytes to reserve; 0 tests whether any memory is available
   */
  boolean tryGrow(long bytes);

  /**
   * Reserves memory that the execution needs in order to continue.
   *
   * @throws RuntimeException if the memory is not available. The implementation chooses the
   *     exception, which aborts the execution and propagates to the caller of {@code
   *     CoprocessorExecutor.next}.
   */
  void grow(long bytes);

  /** Releases reserved memory. */
  void shrink(long bytes);
}
