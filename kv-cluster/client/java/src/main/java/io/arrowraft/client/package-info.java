/**
 * The Java API of Arrowraft. Start with {@link io.arrowraft.client.Arrowraft#connect(String)}.
 *
 * <pre>{@code
 * record Item(String sku, int stock, BigDecimal price) {}
 *
 * try (Database db = Arrowraft.connect("127.0.0.1:2379")) {
 *   Table<Item> items = db.table("shop.items", Item.class);
 *   db.run(tx -> {
 *     Item item = items.getForUpdate(tx, "A-1").orElseThrow();
 *     items.update(tx, new Item(item.sku(), item.stock() - 1, item.price()));
 *   });
 *   List<Item> cheap = items.index("by_price").scan().lessThan(BigDecimal.TEN).list();
 * }
 * }</pre>
 *
 * <p>The supported API is this package, {@link io.arrowraft.client.data}, {@link
 * io.arrowraft.client.options}, {@link io.arrowraft.client.error}, and the value and schema types
 * that their signatures use. Packages named {@code internal} may change in any release.
 *
 * <ol>
 *   <li>Every call blocks until it has a result or its timeout expires. Application code, such as a
 *       transaction body or a record's constructor, runs on the calling thread. The only exception
 *       is the filter of a locking scan.
 *   <li>Failures are unchecked {@link io.arrowraft.client.error.ArrowraftException}s.
 *   <li>If the calling thread is interrupted, the call keeps the interrupt flag set and throws
 *       {@link java.util.concurrent.CancellationException} if nothing was changed, or {@link
 *       io.arrowraft.client.error.OutcomeUnknownException} if a write may still take effect.
 * </ol>
 *
 * <p>Threading: a {@link io.arrowraft.client.Transaction} is used by one thread at a time. All
 * other types are thread-safe.
 */
@NullMarked
package io.arrowraft.client;

import org.jspecify.annotations.NullMarked;
