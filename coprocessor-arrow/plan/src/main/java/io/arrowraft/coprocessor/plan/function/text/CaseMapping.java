package io.arrowraft.coprocessor.plan.function.text;

import io.arrowraft.coprocessor.plan.function.RowFunction;
import io.arrowraft.coprocessor.plan.function.Types;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.DataType;
import io.arrowraft.table.DataType.Kind;
import java.util.List;
import java.util.Optional;

/**
 * UPPER(string, table) and LOWER(string, table), where the table is a constant {@link CaseTable}.
 */
public final class CaseMapping extends RowFunction {
  private final CaseTable table;

  public CaseMapping(String name) {
    this(name, CaseTable.EMPTY);
  }

  private CaseMapping(String name, CaseTable table) {
    super(name);
    this.table = table;
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return Types.exactly(arguments, DataType.STRING, Kind.STRING, Kind.BINARY);
  }

  @Override
  public Optional<RowFunction> prepare(List<Optional<Object>> constants) {
    return constants
        .get(1)
        .flatMap(bytes -> CaseTable.decode((Bytes) bytes))
        .map(given -> new CaseMapping(name(), given));
  }

  @Override
  public void apply(Arguments arguments, Result result) {
    table.map(arguments, result);
  }

  @Override
  public long preparedBytes() {
    return table.heapBytes();
  }
}
