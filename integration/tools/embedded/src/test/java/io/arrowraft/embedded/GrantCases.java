package io.arrowraft.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.user.UserAccount;
import io.arrowraft.catalog.user.UserAccount.Grant;
import io.arrowraft.client.Database;
import io.arrowraft.client.Table;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** The base of the groups of cases that {@link StoreGrantsIT} runs on one cluster. */
abstract class GrantCases {
  static final String ALL = "SELECT INSERT UPDATE DELETE CREATE ALTER DROP";
  static final Duration STALENESS = Duration.ofMillis(200);
  static final Bytes KEY = Bytes.ofUtf8("key");
  static final KeyError NO_ERROR = KeyError.getDefaultInstance();

  /** The connections and the table that all cases share. */
  record Fixture(
      AsyncClient admin,
      AsyncClient client,
      Database adminDatabase,
      Database database,
      TableSchema secret) {}

  final AsyncClient admin;
  final AsyncClient client;
  final Database adminDatabase;
  final Database database;
  final TableSchema secret;
  final KeyRange secretRows;

  GrantCases(Fixture fixture) {
    admin = fixture.admin();
    client = fixture.client();
    adminDatabase = fixture.adminDatabase();
    database = fixture.database();
    secret = fixture.secret();
    secretRows = TableKeys.tableRange(secret.tableId());
  }

  /** Replaces the user's grants, and waits until the store no longer uses the previous ones. */
  void grant(String namespace, String table, String privileges) {
    UserAccount user =
        new UserAccount(
            "client",
            1,
            Optional.empty(),
            Arrays.stream(privileges.split(" "))
                .map(privilege -> new Grant(namespace, table, privilege))
                .collect(Collectors.toSet()));
    admin.await(admin.tables().users().change(users -> users.put("client", user)));
    awaitStaleness();
  }

  /** Runs a transaction of the user without the public API's check for reserved keys. */
  void write(Consumer<WritableTransaction> body) {
    client.transact(
        transaction -> {
          body.accept(transaction);
          return null;
        });
  }

  void awaitStaleness() {
    long end = now().physicalMillis() + STALENESS.multipliedBy(2).toMillis();
    admin.await(admin.transactions().after(Timestamp.of(end, 0)));
  }

  Timestamp now() {
    return admin.await(admin.timestamp());
  }

  RawTransaction begin(AsyncClient caller, Bytes primary) {
    return new RawTransaction(caller, now().value(), primary);
  }

  Optional<Bytes> read(AsyncClient caller, Bytes key) {
    return caller.await(caller.snapshotAt(now()).get(key));
  }

  static Bytes keyIn(Table<Row> table, long id) {
    return Bytes.wrap(TableKeys.rowKey(table.schema().tableId(), id));
  }

  <Q, R extends Message> R call(
      AsyncClient caller, RpcMethod<Q, R> method, Function<Context, Q> request) {
    return call(caller, method, request, secretRows.start());
  }

  <Q, R extends Message> R call(
      AsyncClient caller, RpcMethod<Q, R> method, Function<Context, Q> request, Bytes key) {
    return RawTransaction.call(caller, method, request, key);
  }

  static Table<Row> create(Database in, String name) {
    in.catalog()
        .createTable(
            TableDefinition.named(name)
                .required("id", DataType.BIGINT)
                .column("v", DataType.BIGINT)
                .primaryKey("id")
                .build());
    Table<Row> table = in.table(name);
    table.insertAll(List.of(row(1), row(2)));
    return table;
  }

  static Row row(long id) {
    return Row.builder().set("id", id).set("v", id).build();
  }

  static ByteString wire(Bytes bytes) {
    return ByteString.copyFrom(bytes.unsafeArray());
  }

  static void assertDenied(ThrowingCallable request, String message) {
    assertThatThrownBy(request)
        .hasMessageContaining(message)
        .isInstanceOfSatisfying(
            ArrowraftException.class,
            denied -> assertThat(denied.code()).isEqualTo(ErrorCode.PERMISSION_DENIED));
  }
}
