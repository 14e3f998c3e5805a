package io.arrowraft.sql.parser.tree.command;

/** {@code DEALLOCATE PREPARE find} or {@code DROP PREPARE find}. */
public record DeallocateStatement(String name) implements CommandStatement {
  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitDeallocate(this);
  }
}
