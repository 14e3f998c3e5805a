package io.arrowraft.sql.parser.tree.command;

/** A string that is or may contain a password. Printing a tree does not reveal it. */
public record SecretString(String plaintext) {

  @Override
  public String toString() {
    return "<secret>";
  }
}
