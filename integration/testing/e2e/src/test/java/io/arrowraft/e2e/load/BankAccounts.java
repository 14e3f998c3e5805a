package io.arrowraft.e2e.load;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TransactionalReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Accounts with a constant total balance, and a log entry for each transfer between them. */
final class BankAccounts {
  private static final int ACCOUNTS = 24;
  private static final long OPENING_BALANCE = 1_000;
  private static final int PAGE = 5_000;

  /** A transfer between two accounts. */
  record Transfer(int from, int to, long amount) {
    private static Transfer parse(String text) {
      String[] parts = text.split(" ", -1);
      return new Transfer(
          Integer.parseInt(parts[0]), Integer.parseInt(parts[1]), Long.parseLong(parts[2]));
    }

    private Bytes encoded() {
      return Bytes.ofUtf8(from + " " + to + " " + amount);
    }
  }

  private final AsyncClient client;
  private final String name;

  /**
   * @param name unique name of the bank, which is part of its keys
   */
  BankAccounts(AsyncClient client, String name) {
    this.client = client;
    this.name = name;
  }

  static int accounts() {
    return ACCOUNTS;
  }

  void open() {
    client.transact(
        transaction -> {
          accountKeys().forEach(key -> transaction.put(key, balance(OPENING_BALANCE)));
          return null;
        });
  }

  /** Atomically transfers money and writes the log entry {@code entry}. */
  void move(Transfer transfer, String entry) {
    client.transact(
        transaction -> {
          move(transaction, transfer);
          transaction.put(ledgerKey(entry), transfer.encoded());
          return null;
        });
  }

  private void move(OptimisticTransaction transaction, Transfer transfer) {
    Bytes from = account(transfer.from());
    Bytes to = account(transfer.to());
    Map<Bytes, Bytes> balances = client.await(transaction.batchGet(List.of(from, to)));
    transaction.put(from, balance(amount(balances.get(from)) - transfer.amount()));
    transaction.put(to, balance(amount(balances.get(to)) + transfer.amount()));
  }

  /** Checks the total balance in one snapshot, and describes the error if it is wrong. */
  Optional<String> wrongTotal() {
    var snapshot = client.await(client.snapshot());
    Map<Bytes, Bytes> balances = client.await(snapshot.batchGet(accountKeys()));
    long total = balances.values().stream().mapToLong(BankAccounts::amount).sum();
    return total == ACCOUNTS * OPENING_BALANCE
        ? Optional.empty()
        : Optional.of(
            "at %s the total was %d over %d accounts, not %d"
                .formatted(
                    snapshot.timestamp(), total, balances.size(), ACCOUNTS * OPENING_BALANCE));
  }

  /** Checks that the transfer log explains the balances in one snapshot, and returns the log. */
  Map<String, Transfer> audit() {
    var snapshot = client.await(client.snapshot());
    Map<String, Transfer> ledger = ledger(snapshot);
    long[] expected = new long[ACCOUNTS];
    java.util.Arrays.fill(expected, OPENING_BALANCE);
    for (Transfer transfer : ledger.values()) {
      expected[transfer.from()] -= transfer.amount();
      expected[transfer.to()] += transfer.amount();
    }
    Map<Bytes, Bytes> balances = client.await(snapshot.batchGet(accountKeys()));
    List<String> wrong = new ArrayList<>();
    for (int i = 0; i < ACCOUNTS; i++) {
      long found = amount(balances.get(account(i)));
      if (found != expected[i]) {
        wrong.add(
            "account %d holds %d, but the transfer log implies %d"
                .formatted(i, found, expected[i]));
      }
    }
    if (!wrong.isEmpty()) {
      throw new IllegalStateException(String.join("; ", wrong));
    }
    return ledger;
  }

  private Map<String, Transfer> ledger(TransactionalReader snapshot) {
    Map<String, Transfer> ledger = new TreeMap<>();
    Bytes prefix = ledgerKey("");
    Bytes end = Bytes.ofUtf8("bank-" + name + "-ledger.");
    Optional<Bytes> from = Optional.of(prefix);
    while (from.isPresent()) {
      ScanPage page = client.await(snapshot.scan(from.get(), end, PAGE));
      page.pairs()
          .forEach(
              pair ->
                  ledger.put(
                      text(pair.key()).substring(prefix.length()),
                      Transfer.parse(text(pair.value()))));
      from = page.continuation();
    }
    return ledger;
  }

  private List<Bytes> accountKeys() {
    return IntStream.range(0, ACCOUNTS).mapToObj(this::account).toList();
  }

  private Bytes account(int number) {
    return Bytes.ofUtf8("bank-%s-account-%03d".formatted(name, number));
  }

  private Bytes ledgerKey(String entry) {
    return Bytes.ofUtf8("bank-" + name + "-ledger-" + entry);
  }

  private static Bytes balance(long amount) {
    return Bytes.ofUtf8(Long.toString(amount));
  }

  private static long amount(Bytes balance) {
    return Long.parseLong(text(balance));
  }

  private static String text(Bytes bytes) {
    return new String(bytes.unsafeArray(), StandardCharsets.UTF_8);
  }
}
