package io.arrowraft.backup.task;

import com.google.protobuf.ByteString;
import io.arrowraft.backup.directory.Manifest;
import io.arrowraft.backup.storage.S3Options;
import io.arrowraft.backup.storage.StorageAddress;
import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.backup.BackupLocation;
import io.arrowraft.proto.backup.BackupTasksGrpc;
import io.arrowraft.proto.backup.RunTaskRequest;
import io.arrowraft.proto.backup.RunTaskResponse;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.rpc.RpcMethod;
import java.io.IOException;
import java.util.Optional;

/** Converts tasks, results and locations to and from their wire format. */
public final class TaskProtocol {
  public static final RpcMethod<RunTaskRequest, RunTaskResponse> RUN_TASK =
      RpcMethods.of(BackupTasksGrpc.getRunTaskMethod());

  private TaskProtocol() {}

  static ByteString json(Object taskOrResult) throws IOException {
    return ByteString.copyFrom(Manifest.JSON.writeValueAsBytes(taskOrResult));
  }

  public static BackupLocation encode(StorageAddress address) {
    BackupLocation.Builder location =
        BackupLocation.newBuilder()
            .setUrl(address.absoluteLocation())
            .setS3Endpoint(address.s3().endpoint())
            .setS3Region(address.s3().region())
            .setS3PathStyle(address.s3().pathStyle());
    address
        .s3()
        .credentials()
        .ifPresent(
            key ->
                location
                    .setAccessKeyId(key.accessKeyId())
                    .setSecretAccessKey(key.secretAccessKey())
                    .setSessionToken(key.sessionToken()));
    address.dataKey().ifPresent(key -> location.setDataKey(ByteString.copyFrom(key.unsafeArray())));
    return location.build();
  }

  static StorageAddress decode(BackupLocation location) {
    return new StorageAddress(
        location.getUrl(),
        new S3Options(
            location.getS3Endpoint(),
            location.getS3Region(),
            location.getS3PathStyle(),
            Optional.of(location.getAccessKeyId())
                .filter(id -> !id.isEmpty())
                .map(
                    id ->
                        new S3Options.Credentials(
                            id, location.getSecretAccessKey(), location.getSessionToken()))),
        Optional.of(Bytes.wrap(location.getDataKey().toByteArray())).filter(key -> !key.isEmpty()));
  }
}
