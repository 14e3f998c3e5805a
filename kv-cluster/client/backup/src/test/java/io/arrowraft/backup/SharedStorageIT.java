package io.arrowraft.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.backup.directory.BackupDirectory;
import io.arrowraft.backup.directory.BackupSummary;
import io.arrowraft.backup.directory.Manifest;
import io.arrowraft.backup.job.BackupException;
import io.arrowraft.backup.job.BackupListener;
import io.arrowraft.backup.job.BackupOptions;
import io.arrowraft.backup.job.BackupTransfer;
import io.arrowraft.backup.job.RestoreOptions;
import io.arrowraft.backup.job.RowFormat;
import io.arrowraft.backup.restore.Restore;
import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.backup.storage.StorageAddress;
import io.arrowraft.backup.storage.StorageEncryption;
import io.arrowraft.backup.task.BackupTaskService;
import io.arrowraft.backup.task.TaskProtocol;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.BackupStatus;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.hosted.HostedServices;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.proto.backup.RunTaskRequest;
import io.arrowraft.proto.backup.RunTaskResponse;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.rpc.grpc.tls.LocalCertificates;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.security.Role;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests backups and restores whose files the stores write and read. */
class SharedStorageIT extends BackupRestoreFixture {
  private static final BackupTransfer SHARED = new BackupTransfer(true, true, 0);
  private static final BackupOptions BACKUP = SMALL_FILES.withTransfer(SHARED);
  private static final RestoreOptions RESTORE =
      NEWEST.withTransfer(SHARED).withCheckpointBytes(3000);

  private static final Interceptor PASS = (request, store) -> store.apply(request);
  private static volatile Interceptor interceptor = PASS;

  /** Stands between the transport and the service of each store. */
  private interface Interceptor
      extends BiFunction<
          RunTaskRequest,
          Function<RunTaskRequest, CompletionStage<RunTaskResponse>>,
          CompletionStage<RunTaskResponse>> {}

  @BeforeAll
  static void startClusters(@TempDir Path data) {
    source = start(EmbeddedOptions.defaults(data.resolve("source")).withStores(2));
    target = start(EmbeddedOptions.defaults(data.resolve("target")).withStores(2));
  }

  private static BackupTestCluster start(EmbeddedOptions options) {
    HostedServices.Component service =
        (host, client) ->
            host.node().serve(intercepted(BackupTaskService.bind(host.environment(), client)));
    EmbeddedCluster cluster = EmbeddedCluster.start(options, new HostedServices(List.of(service)));
    return new BackupTestCluster(cluster, AsyncClient.connect(cluster.clientOptions()));
  }

  @SuppressWarnings("unchecked")
  private static RpcService intercepted(RpcService service) {
    var handler =
        (RpcService.UnaryHandler<RunTaskRequest, RunTaskResponse>)
            service.bindings().values().iterator().next().unary();
    return RpcService.named(service.name())
        .unary(
            TaskProtocol.RUN_TASK,
            (request, call) -> interceptor.apply(request, sent -> handler.handle(sent, call)))
        .build();
  }

  @AfterEach
  void removeInterceptor() {
    interceptor = PASS;
  }

  @ParameterizedTest
  @EnumSource(RowFormat.class)
  void storesTransferEncryptedSnapshotsWithoutTheCommandAccessingDataFiles(
      RowFormat format, @TempDir Path keys) throws IOException {
    BackupStorage storage = withoutDataFiles(encrypted(keys));
    BackupBankWorkload bank = new BackupBankWorkload(source, format.name());
    source.numbers(format + ".empty", 1);
    source.await(source.open(format + ".empty").autoCommit().delete(0L));
    List.of("a", "z").forEach(prefix -> source.put(pairs(prefix, 60)));
    RecordingBackupListener load = new RecordingBackupListener(step -> bank.transfer());
    Backup.run(source.client(), storage, BACKUP.withFormat(format), load);
    bank.splitAt(20);
    BackupSummary last = Backup.run(source.client(), storage, BACKUP.withFormat(format), load);

    assertThat(last.incremental()).isTrue();
    assertThat(load.notes).isEmpty();
    Restore.run(target.client(), storage, RESTORE, BackupListener.SILENT);
    assertRestoredAsOf(last.timestamp());
    assertThat(source.await(source.client().backupStatus().lastBackup()))
        .contains(
            new BackupStatus.Completed(
                directory.toString(), 2, last.timestamp(), last.fileBytes(), true));
    assertThat(source.await(source.client().backupStatus().jobs())).isEmpty();
  }

  @Test
  void resumesBackupAndRestoreWithOrWithoutTheStores() {
    TableHandle table = source.numbers("resumed.numbers", 600);
    source.await(
        source
            .client()
            .split(KeySpace.TRANSACTIONAL, List.of(table.rowKey(250L), table.rowKey(400L))));
    source.await(source.client().raw().batchPut(pairs("raw", 50)));
    assertThatThrownBy(() -> backup(BACKUP, RecordingBackupListener.failingAt(200)))
        .hasMessage("interrupted");
    assertThatThrownBy(() -> backup(SMALL_FILES, RecordingBackupListener.failingAt(400)))
        .hasMessage("interrupted");
    source.await(table.autoCommit().delete(599L));
    RecordingBackupListener resumed = new RecordingBackupListener();
    BackupSummary written = backup(BACKUP, resumed);
    assertThat(resumed.steps.get(0)).isGreaterThan(300);
    assertThat(written.rows()).isEqualTo(600);

    assertThatThrownBy(() -> restore(RESTORE, RecordingBackupListener.failingAt(200)))
        .hasMessage("interrupted");
    assertThat(target.tables()).isEmpty();
    resumed.steps.clear();
    restore(RESTORE, resumed);
    assertThat(resumed.steps.get(0)).isGreaterThanOrEqualTo(200);
    assertRestoredAsOf(written.timestamp());
  }

  @Test
  void repeatsTasksWhoseResponsesWereLostAndDeletesTheirFiles() throws IOException {
    source.numbers("lost.numbers", 300);
    AtomicInteger lost = new AtomicInteger();
    Supplier<Interceptor> losingFirst =
        () -> {
          AtomicInteger seen = new AtomicInteger();
          return (request, store) ->
              store
                  .apply(request)
                  .thenApply(
                      response -> {
                        String json = response.getResult().toStringUtf8();
                        if ((json.contains("sha256") || json.contains("pairs"))
                            && seen.getAndIncrement() == 0) {
                          lost.incrementAndGet();
                          throw new RpcException(RpcStatus.UNAVAILABLE, "lost");
                        }
                        return response;
                      });
        };
    interceptor = losingFirst.get();
    BackupSummary written = backup(BACKUP, BackupListener.SILENT);
    interceptor = losingFirst.get();
    restore(RESTORE, BackupListener.SILENT);

    assertThat(lost).hasValue(2);
    assertRestoredAsOf(written.timestamp());
    assertThat(files("backup-000001"))
        .hasSameSizeAs(new BackupDirectory(storage()).manifest(1).files());
  }

  @Test
  void runsTasksInTheCommandIfTheStoresAreOfAnEarlierRelease() {
    source.numbers("upgraded.numbers", 300);
    interceptor =
        (request, store) ->
            CompletableFuture.failedFuture(new RpcException(RpcStatus.UNIMPLEMENTED, "unknown"));
    RecordingBackupListener recorder = new RecordingBackupListener();
    BackupSummary written = backup(BACKUP, recorder);
    restore(RESTORE, recorder);

    assertRestoredAsOf(written.timestamp());
    assertThat(recorder.notes).hasSize(4).allMatch(note -> note.contains("does not support"));
  }

  @Test
  void rejectsADirectoryThatTheStoresDoNotShare(@TempDir Path elsewhere) {
    source.numbers("unshared.numbers", 3);
    interceptor =
        (request, store) ->
            store.apply(
                request.toBuilder()
                    .setLocation(TaskProtocol.encode(StorageAddress.of(elsewhere)))
                    .build());

    assertThatThrownBy(() -> backup(BACKUP, BackupListener.SILENT))
        .hasMessageContainingAll("is missing", "--no-shared");
    assertThat(elsewhere).isEmptyDirectory();
    backup();
    assertThatThrownBy(() -> restore(RESTORE, BackupListener.SILENT))
        .hasMessageContainingAll("this process can read the file", "--no-shared");
    assertThat(Restore.abort(target.client())).isEmpty();
  }

  @Test
  void reportsATamperedFileBeforeRestoringAnything(@TempDir Path keys) throws IOException {
    source.numbers("tampered.numbers", 300);
    BackupStorage storage = encrypted(keys);
    Backup.run(source.client(), storage, BACKUP, BackupListener.SILENT);
    Path last = files("backup-000001").get(1);

    for (Path file : List.of(last, directory.resolve("backup-000001/manifest.json"))) {
      byte[] bytes = Files.readAllBytes(file);
      bytes[bytes.length / 2] ^= 1;
      Files.write(file, bytes);
      for (RestoreOptions options : List.of(RESTORE, NEWEST)) {
        assertThatThrownBy(
                () -> Restore.run(target.client(), storage, options, BackupListener.SILENT))
            .hasMessageContaining(file + " is corrupt: it was modified");
      }
    }
    assertThat(Restore.abort(target.client())).isEmpty();
  }

  @Test
  void aStaleRunCannotAlterACompletedBackup() throws IOException {
    source.numbers("stale.numbers", 3);
    BackupSummary written = backup();
    BackupDirectory backups = new BackupDirectory(storage());
    Manifest stale = backups.manifest(1).withParts(List.of());

    assertThatThrownBy(() -> backups.checkpoint(stale))
        .hasMessageContaining("Another run has completed");
    assertThatThrownBy(() -> backups.finish(stale))
        .hasMessageContaining("Another run has completed");
    // The same state results from a crash between the manifest and the removal of the checkpoint.
    Files.write(directory.resolve("backup-000001.unfinished"), stale.encode());
    assertThat(backups.numbers()).isEmpty();
    assertThat(backup().number()).isEqualTo(2);
    restore(NEWEST.withBackup(Optional.of(1)), BackupListener.SILENT);
    assertRestoredAsOf(written.timestamp());
  }

  /** The fixture has format version 1, whose schemas are not Protocol Buffers. */
  @Test
  void rejectsBackupsOfAnEarlierFormat() throws IOException {
    try (var zip = new ZipInputStream(getClass().getResourceAsStream("version-1.zip"))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (!entry.isDirectory()) {
          storage().write(entry.getName(), zip.readAllBytes());
        }
      }
    }
    assertThatThrownBy(() -> restore(NEWEST, BackupListener.SILENT))
        .isInstanceOf(BackupException.class)
        .hasMessageContaining("format version 1");
  }

  @Test
  void onlyAnAdministratorCanLetTheStoresAccessALocation(@TempDir Path data) throws IOException {
    LocalCertificates certificates =
        LocalCertificates.in(Files.createDirectory(data.resolve("tls")));
    try (BackupTestCluster secure =
        start(
            EmbeddedOptions.defaults(data.resolve("cluster"))
                .withStores(1)
                .withSecurity(certificates.options(Role.MEMBER)))) {
      secure.numbers("secure.numbers", 3);
      ClientOptions options = ClientOptions.of(secure.cluster().pdAddress());
      try (AsyncClient client =
              AsyncClient.connect(options.withSecurity(certificates.options(Role.CLIENT)));
          AsyncClient administrator =
              AsyncClient.connect(options.withSecurity(certificates.options(Role.ADMINISTRATOR)))) {
        assertThatThrownBy(() -> Backup.run(client, directory, BACKUP, BackupListener.SILENT))
            .hasMessageContainingAll("Only an administrator", "--no-shared");
        assertThat(
                Backup.run(
                        administrator, withoutDataFiles(storage()), BACKUP, BackupListener.SILENT)
                    .rows())
            .isEqualTo(3);
      }
    }
  }

  private BackupStorage encrypted(Path keys) throws IOException {
    Path key = Files.writeString(keys.resolve("key"), "ab".repeat(32));
    return StorageEncryption.openForWriting(StorageAddress.of(directory), Optional.of(key));
  }

  /** Returns a storage that fails the test if this process accesses a data file through it. */
  private static BackupStorage withoutDataFiles(BackupStorage storage) {
    return (BackupStorage)
        Proxy.newProxyInstance(
            BackupStorage.class.getClassLoader(),
            new Class<?>[] {BackupStorage.class},
            (proxy, method, arguments) -> {
              if (method.getName().matches("create|open|openChannel|read")) {
                assertThat((String) arguments[0])
                    .doesNotEndWith(".kv.gz")
                    .doesNotEndWith(".parquet");
              }
              try {
                return method.invoke(storage, arguments);
              } catch (InvocationTargetException failed) {
                throw failed.getCause();
              }
            });
  }
}
