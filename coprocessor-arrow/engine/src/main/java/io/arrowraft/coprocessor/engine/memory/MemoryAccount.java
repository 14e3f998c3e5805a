package io.arrowraft.coprocessor.engine.memory;

/**
 * Account that an execution asks before it takes memory, on the heap or outside of it. A store puts
 * one account behind all executions; each has its own side of it and uses that from one thread at a
 * time.
 */
public interface MemoryAccount {
  /** For executions that nobody else has to share with. */
  MemoryAccount UNSHARED =
      new MemoryAccount() {
        @Override
        public boolean tryGrow(long bytes) {
          return true;
        }

        @Override
        public void grow(long bytes) {}

        @Override
        public void shrink(long bytes) {}
      };

  /**
   * Asks for bytes that the execution can do without, by handing on what it holds instead.
   *
   * @param bytes 0 asks whether there is any room at all
   */
  boolean tryGrow(long bytes);

  /**
   * Takes bytes that the execution cannot go on without.
   *
   * @throws RuntimeException of the owner's choice if there is no room; it ends the execution and
   *     reaches the caller of {@link CoprocessorExecutor#next}
   */
  void grow(long bytes);

  /** Gives bytes back. */
  void shrink(long bytes);
}
