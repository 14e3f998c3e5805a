package io.arrowraft.runtime.threads;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A stack of open resources that are closed in reverse order, even if some fail to close. Not
 * thread-safe.
 */
public final class OpenResources implements AutoCloseable {
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  /** Registers {@code resource} for closing and returns it. */
  public <T extends AutoCloseable> T add(T resource) {
    opened.push(resource);
    return resource;
  }

  /**
   * Closes all resources in reverse order of registration. Idempotent.
   *
   * @throws IllegalStateException after attempting to close all resources, if any failed; the first
   *     failure is the cause and the others are suppressed
   */
  @Override
  public void close() {
    IllegalStateException first = null;
    while (!opened.isEmpty()) {
      try {
        opened.pop().close();
      } catch (Exception failure) {
        if (first == null) {
          first = new IllegalStateException("Failed to close a resource: " + failure, failure);
        } else {
          first.addSuppressed(failure);
        }
      }
    }
    if (first != null) {
      throw first;
    }
  }
}
