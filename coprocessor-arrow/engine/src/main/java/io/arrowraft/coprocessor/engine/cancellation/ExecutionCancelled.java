package io.arrowraft.coprocessor.engine.cancellation;

/** Unwinds an execution that was cancelled in the middle of a kernel. */
public final class ExecutionCancelled extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ExecutionCancelled() {
    super("the execution was cancelled", null, false, false);
  }
}
