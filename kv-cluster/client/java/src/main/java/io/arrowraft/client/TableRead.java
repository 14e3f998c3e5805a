package io.arrowraft.client;

import io.arrowraft.client.data.Row;
import io.arrowraft.client.internal.mapping.KeyArguments;
import io.arrowraft.client.internal.mapping.RowMapping;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.rows.StoredRow;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One statement on a table, with the mapping for the schema that the statement uses. */
record TableRead<T>(ReadContext context, TransactionalReader reader, RowMapping<T> mapping) {
  <R> R await(Function<TransactionalReader, CompletableFuture<R>> operation) {
    return context.await(() -> operation.apply(reader));
  }

  Optional<T> one(Function<TransactionalReader, CompletableFuture<Optional<Row>>> operation) {
    return await(operation).map(mapping::read);
  }

  List<T> all(List<StoredRow> rows) {
    return rows.stream().map(stored -> mapping.read(stored.row())).toList();
  }

  /** Converts keys that are each given as one value or as a list of values. */
  List<List<Object>> keys(Optional<String> index, Collection<?> keys) {
    return keys.stream().map(key -> keyValues(index, KeyArguments.valuesOf(key))).toList();
  }

  /** Converts the arguments for the leading columns of an index, or of the primary key. */
  List<Object> keyValues(Optional<String> index, List<?> arguments) {
    return KeyArguments.convert(mapping.schema(), index, arguments);
  }

  /** Same as {@link #keyValues}, for a variable argument list, which a lone null makes null. */
  Object[] key(Optional<String> index, Object @Nullable [] arguments) {
    return keyValues(index, Arrays.asList(arguments == null ? new Object[] {null} : arguments))
        .toArray();
  }
}
