package io.arrowraft.backup.task;

import com.fasterxml.jackson.core.JacksonException;
import io.arrowraft.backup.directory.BackupDirectory;
import io.arrowraft.backup.directory.Manifest;
import io.arrowraft.backup.job.BackupException;
import io.arrowraft.backup.job.TransferRate;
import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.LazyClient;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.proto.backup.RunTaskRequest;
import io.arrowraft.proto.backup.RunTaskResponse;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs the tasks of backups and restores in a store. It keeps no state between tasks, and accesses
 * data through the process's client, so it can also run a task for a region that has moved.
 */
public final class BackupTaskService {
  /** Number of tasks that a store runs concurrently. */
  static final int THREADS = 2;

  private static final int QUEUE_MAX = 64;

  private final LazyClient lazyClient;
  private final Executor tasks;
  private final Executor fileReaders;
  private final TransferRate rate;

  private BackupTaskService(Environment environment, LazyClient client) {
    this.lazyClient = client;
    this.tasks = environment.loops().newBackgroundPool("backup", THREADS, QUEUE_MAX);
    this.fileReaders = environment.loops().newBackgroundPool("backup-read", THREADS, QUEUE_MAX);
    this.rate = new TransferRate(environment.time());
  }

  /** Creates the service. Its threads stop with the environment. */
  public static RpcService bind(Environment environment, LazyClient client) {
    BackupTaskService service = new BackupTaskService(environment, client);
    return RpcService.named(TaskProtocol.RUN_TASK.service())
        .unary(TaskProtocol.RUN_TASK, service::accept)
        .build();
  }

  private CompletableFuture<RunTaskResponse> accept(RunTaskRequest request, RpcCall call) {
    return lazyClient
        .get()
        .handle(
            (client, failure) -> {
              if (failure != null) {
                throw new RpcException(
                    RpcStatus.UNAVAILABLE,
                    "Cannot connect to the cluster: " + failure.getMessage());
              }
              try {
                return CompletableFuture.supplyAsync(() -> run(client, request, call), tasks);
              } catch (RejectedExecutionException full) {
                throw new RpcException(
                    RpcStatus.RESOURCE_EXHAUSTED,
                    "Too many backup tasks are waiting. Retry later.");
              }
            })
        .thenCompose(running -> running);
  }

  private RunTaskResponse run(AsyncClient client, RunTaskRequest request, RpcCall call) {
    Runnable check =
        () -> {
          if (call.isCancelled()) {
            throw new RpcException(RpcStatus.CANCELLED, "The task was cancelled.");
          }
        };
    check.run();
    BackupTask<?> task = decode(request);
    try (BackupStorage storage = TaskProtocol.decode(request.getLocation()).open()) {
      Object result =
          task.run(
              new BackupTask.Context(
                  client,
                  new BackupDirectory(storage),
                  client.imports().withWorkers(fileReaders),
                  rate.throttle(client, request.getBytesPerSecond(), check)));
      return RunTaskResponse.newBuilder().setResult(TaskProtocol.json(result)).build();
    } catch (ArrowraftException cluster) {
      throw new RpcException(RpcStatus.UNAVAILABLE, cluster.getMessage());
    } catch (BackupException | IllegalArgumentException rejected) {
      throw new RpcException(RpcStatus.FAILED_PRECONDITION, rejected.getMessage());
    } catch (IOException storage) {
      // Causes are omitted, because the errors of an S3 service may quote credentials.
      throw new RpcException(RpcStatus.FAILED_PRECONDITION, storage.toString());
    }
  }

  private static BackupTask<?> decode(RunTaskRequest request) {
    try {
      return Manifest.JSON.readValue(request.getTask().toByteArray(), BackupTask.class);
    } catch (JacksonException unknown) {
      throw new RpcException(RpcStatus.UNIMPLEMENTED, "This release does not support the task.");
    } catch (IOException malformed) {
      throw new RpcException(RpcStatus.INVALID_ARGUMENT, "The task is not valid JSON.");
    }
  }
}
