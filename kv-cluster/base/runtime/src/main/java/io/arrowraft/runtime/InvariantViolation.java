package io.arrowraft.runtime;

/**
 * Thrown when an internal invariant is violated. Within a request, or a component that handles its
 * own failures, it fails only that request or component. Anywhere else it stops the node.
 */
public final class InvariantViolation extends RuntimeException implements NodeFailure {
  private static final long serialVersionUID = 1L;

  /**
   * Creates the exception.
   *
   * @param message a constant message
   * @param context alternating names and values
   */
  public InvariantViolation(String message, Object... context) {
    super(render(message, context));
  }

  @Override
  public boolean isFatal() {
    return true;
  }

  private static String render(String message, Object[] context) {
    StringBuilder text = new StringBuilder(message);
    for (int i = 0; i + 1 < context.length; i += 2) {
      text.append(i == 0 ? ": " : ", ").append(context[i]).append('=').append(context[i + 1]);
    }
    return text.toString();
  }
}
