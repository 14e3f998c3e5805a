package io.arrowraft.dashboard.page;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One page of a long list. {@code @template.pager(paged)} links to the adjacent pages.
 *
 * @param offset the position of the first item in the whole list
 * @param previousUrl null on the first page
 * @param nextUrl null on the last page
 */
public record Paged<T>(List<T> items, int offset, int total, String previousUrl, String nextUrl) {
  private static final int SIZE = 100;

  /** Selects the items at the request's {@code offset} parameter, and converts only those. */
  public static <S, T> Paged<T> of(List<S> all, PageRequest request, Function<S, T> convert) {
    int from = Math.min(request.number("offset", 0), all.size());
    int to = Math.min(from + SIZE, all.size());
    return new Paged<>(
        all.subList(from, to).stream().map(convert).toList(),
        from,
        all.size(),
        from == 0 ? null : link(request, Math.max(0, from - SIZE)),
        to == all.size() ? null : link(request, to));
  }

  private static String link(PageRequest request, int offset) {
    Map<String, String> query = new TreeMap<>(request.query());
    query.put("offset", Integer.toString(offset));
    Object[] pairs =
        query.entrySet().stream()
            .flatMap(each -> Stream.of(each.getKey(), each.getValue()))
            .toArray();
    return PageRoute.url("", pairs).substring(PageRoute.ROOT.length());
  }
}
