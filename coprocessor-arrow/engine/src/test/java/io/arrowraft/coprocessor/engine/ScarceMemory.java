package io.arrowraft.coprocessor.engine;

import io.arrowraft.coprocessor.engine.memory.MemoryAccount;

/** An account with a few bytes to spare, which gives what an execution cannot do without. */
public final class ScarceMemory implements MemoryAccount {
  private final long spareBytes;
  private long bytes;
  private long bytesMost;
  private int refusals;

  public ScarceMemory(long spareBytes) {
    this.spareBytes = spareBytes;
  }

  @Override
  public boolean tryGrow(long more) {
    if (bytes + more > spareBytes) {
      refusals++;
      return false;
    }
    grow(more);
    return true;
  }

  @Override
  public void grow(long more) {
    bytes += more;
    bytesMost = Math.max(bytesMost, bytes);
  }

  @Override
  public void shrink(long less) {
    bytes -= less;
    if (bytes < 0) {
      throw new AssertionError("gave back " + -bytes + " bytes more than it took");
    }
  }

  public long bytes() {
    return bytes;
  }

  public long bytesMost() {
    return bytesMost;
  }

  int refusals() {
    return refusals;
  }
}
