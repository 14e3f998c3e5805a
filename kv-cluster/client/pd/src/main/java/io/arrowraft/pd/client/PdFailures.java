package io.arrowraft.pd.client;

import io.arrowraft.proto.pdpb.ResponseHeader;
import io.arrowraft.runtime.rpc.RpcException;

/** Translates protocol errors into {@link PdException}. */
final class PdFailures {
  private PdFailures() {}

  /** Returns the exception for the error in a response header, or null if there is no error. */
  static PdException ofHeader(String method, ResponseHeader header) {
    if (!header.hasError()) {
      return null;
    }
    String message = method + ": " + header.getError().getMessage();
    return switch (header.getError().getType()) {
      case OK -> null;
      case NOT_BOOTSTRAPPED ->
          new PdException(
              PdException.Code.NOT_BOOTSTRAPPED,
              method + " failed because the cluster has no store yet. Start a store and retry.");
      case STORE_TOMBSTONE ->
          new PdException(
              PdException.Code.STORE_REMOVED,
              message + " Its data directory must not be used again.");
      case DUPLICATED_ENTRY -> new PdException(PdException.Code.STORE_REPLACED, message);
      case REGION_NOT_FOUND, REGIONS_NOT_CONTAIN_ALL_KEY_RANGE ->
          new PdException(PdException.Code.REGION_NOT_FOUND, message);
      default -> new PdException(PdException.Code.REJECTED, message);
    };
  }

  /** Returns the exception for a non-retryable RPC failure, or null if the failure is retryable. */
  static PdException permanent(String method, RpcException failure) {
    return switch (failure.status()) {
      case FAILED_PRECONDITION ->
          new PdException(
              PdException.Code.CLUSTER_MISMATCH,
              method + ": " + failure.getMessage() + " (check the address and the data directory)",
              failure);
      case UNAVAILABLE,
          DEADLINE_EXCEEDED,
          CANCELLED,
          INTERNAL,
          ABORTED,
          RESOURCE_EXHAUSTED,
          DATA_LOSS ->
          null;
      default -> new PdException(PdException.Code.REJECTED, failure.getMessage(), failure);
    };
  }
}
