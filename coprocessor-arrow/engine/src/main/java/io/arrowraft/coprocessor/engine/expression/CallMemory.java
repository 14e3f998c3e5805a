package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.memory.MemoryLimitExceeded;
import io.arrowraft.function.CallEnvironment;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.registry.LibraryFunction;

/** Accounts for the objects that one call of a library function allocates outside its vectors. */
final class CallMemory {
  /** Temporary objects up to this size are not reserved. Only one call at a time has any. */
  private static final long FREE_BYTES = 16 << 10;

  /** The objects that accompany the characters of an error or a warning. */
  private static final int MESSAGE_OVERHEAD_BYTES = 128;

  private final LibraryFunction function;
  private final HeapAllocator memory;
  private long rowBytes;
  private long largestRowBytes = FREE_BYTES;
  private long messageBytes;
  private long preparedBytes;

  CallMemory(LibraryFunction function, HeapAllocator memory) {
    this.function = function;
    this.memory = memory;
  }

  void beginBatch() {
    if (messageBytes > 0) {
      memory.release(messageBytes);
      messageBytes = 0;
    }
  }

  void beginRow() {
    rowBytes = 0;
  }

  /**
   * Reserves temporary memory. Exceeding the plan's fixed limit fails only the row, which might be
   * unused. The exception of an exhausted memory account passes, so that a retry or another route
   * can succeed.
   */
  void reserve(long bytes) {
    if (bytes > CallEnvironment.RESERVED_BYTES_MAX - rowBytes) {
      throw tooLong(bytes);
    }
    rowBytes += Math.max(0, bytes);
    if (rowBytes > largestRowBytes) {
      try {
        memory.reserve(rowBytes - largestRowBytes);
      } catch (MemoryLimitExceeded exceeded) {
        throw tooLong(rowBytes);
      }
      largestRowBytes = rowBytes;
    }
  }

  void reserveForVariant(long bytes) {
    reserve(function.variantGrowth() * bytes);
  }

  private EvaluationException tooLong(long bytes) {
    return EvaluationError.VALUE_TOO_LONG.exception(
        "One call of %s would need %d bytes, which exceeds the memory limit of its plan. Build smaller values.",
        function, bytes);
  }

  /** Reserves a message until the next batch. */
  void holdMessage(String message) {
    long bytes = MESSAGE_OVERHEAD_BYTES + (long) Character.BYTES * message.length();
    memory.reserve(bytes);
    messageBytes += bytes;
  }

  /** Releases the temporary memory, and reserves the state that the function keeps. */
  void endBatch(long stateBytes) {
    if (largestRowBytes > FREE_BYTES) {
      memory.release(largestRowBytes - FREE_BYTES);
      largestRowBytes = FREE_BYTES;
    }
    if (stateBytes > preparedBytes) {
      memory.reserve(stateBytes - preparedBytes);
      preparedBytes = stateBytes;
    }
  }
}
