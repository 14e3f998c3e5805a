package io.arrowraft.runtime.threads;

import io.arrowraft.runtime.TimeSource;

/** A time source backed by the system clocks. */
public enum SystemTime implements TimeSource {
  INSTANCE;

  @Override
  public long nanos() {
    return System.nanoTime();
  }

  @Override
  public long wallMillis() {
    return System.currentTimeMillis();
  }
}
