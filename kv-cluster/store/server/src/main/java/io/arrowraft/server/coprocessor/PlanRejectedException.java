package io.arrowraft.server.coprocessor;

import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.proto.coprocessor.Response;

/** Thrown when a plan cannot be executed as requested. */
public final class PlanRejectedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int planError;

  /**
   * Creates a rejection.
   *
   * @param message human-readable description, not meant to be parsed
   */
  public PlanRejectedException(String message) {
    this(message, 0);
  }

  PlanRejectedException(EvaluationException failure) {
    this(failure.getMessage(), failure.error().number());
  }

  private PlanRejectedException(String message, int planError) {
    super(message, null, false, false);
    this.planError = planError;
  }

  static PlanRejectedException buildSideMissing() {
    return new PlanRejectedException(
        "The store does not have a build side of the plan. Send the plan with its rows.",
        PlanRequest.BUILD_SIDE_MISSING);
  }

  /** Returns the error response for the client. */
  public Response response() {
    return Response.newBuilder().setOtherError(getMessage()).setPlanError(planError).build();
  }
}
