"""Migrates a Django project and uses its ORM."""

import io
import uuid
from concurrent.futures import ThreadPoolExecutor
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal

import pytest
from django.contrib.admin.models import ADDITION, LogEntry
from django.contrib.auth import authenticate
from django.contrib.auth.models import Group, Permission, User
from django.contrib.sessions.backends.db import SessionStore
from django.core.management import call_command
from django.db import DataError, IntegrityError, OperationalError, connection, transaction
from django.db.models import Avg, Case, Count, Exists, F, Max, OuterRef, Q, Subquery, Sum, Value, When, Window
from django.db.models.functions import Concat, Length, Rank, TruncMonth, Upper
from library.models import Author, Book, Loan

START = datetime(2024, 2, 29, 23, 30, 15, 123456, timezone.utc)


def manage(*arguments):
    output = io.StringIO()
    call_command(*arguments, stdout=output)
    return output.getvalue()


def titles(books):
    return sorted(book.title for book in books)


def in_another_connection(action):
    def run():
        try:
            with transaction.atomic():
                return action()
        finally:
            connection.close()

    with ThreadPoolExecutor(1) as pool:
        return pool.submit(run).result()


@pytest.fixture(scope="module")
def migrated_books():
    """Migrates a database that has rows from the first migration, and returns these rows."""
    manage("migrate", "library", "0001")
    with connection.cursor() as cursor:
        cursor.execute("INSERT INTO library_book (name, price, shelf) VALUES ('Old', 7, 'a'), ('Free', NULL, 'b')")
    manage("migrate")
    return list(Book.objects.order_by("id").values_list("title", "price", "copies", "lendable", "details", "author"))


@pytest.fixture(autouse=True)
def books(migrated_books):
    Book.objects.all().delete()
    Author.objects.all().delete()
    austen = Author.objects.create(name="Austen", born=date(1775, 12, 16))
    capek = Author.objects.create(name="Čapek", born=date(1890, 1, 9))
    Author.objects.create(name="Unpublished")
    emma = {"pages": 474, "tags": ["novel", "classic"], "print": {"city": "London"}, "note": None}
    Book.objects.bulk_create(
        [
            Book(title="Emma", price=Decimal("9.50"), copies=3, author=austen, details=emma),
            Book(title="Persuasion", price=Decimal("12.00"), author=austen, details={"pages": 249, "rare": True}),
            Book(title="R.U.R. 100%", price=Decimal("5.25"), copies=2, author=capek, lendable=False, genre="Fiction"),
        ]
    )


def test_migrations_keep_rows_and_match_the_models(migrated_books):
    assert migrated_books == [("Old", 7, 1, True, {}, None), ("Free", 0, 1, True, {}, None)]
    assert "No changes detected" in manage("makemigrations", "--check", "--dry-run")
    assert "[ ]" not in manage("showmigrations")


def test_users_permissions_sessions_and_admin_log():
    user = User.objects.create_user("ann", password="secret")
    group = Group.objects.create(name="librarians")
    group.permissions.add(Permission.objects.get(codename="change_book"))
    user.groups.add(group)
    assert authenticate(username="ann", password="secret").get_all_permissions() == {"library.change_book"}

    session = SessionStore()
    session["cart"] = [1, 2]
    session.save()
    assert SessionStore(session.session_key)["cart"] == [1, 2]

    LogEntry.objects.log_actions(user.pk, Book.objects.all(), ADDITION)
    assert LogEntry.objects.filter(content_type__model="book").count() == 3
    Book.objects.get(title="Emma").readers.add(user)
    assert titles(user.book_set.all()) == ["Emma"]
    user.delete()
    assert not LogEntry.objects.exists()


def test_creates_updates_and_deletes():
    book, created = Book.objects.get_or_create(title="It's a \\ 📚")
    assert created and Book.objects.get(pk=book.pk).title == "It's a \\ 📚"
    book.save()  # Relies on the count of matched rows: nothing changes.
    assert Book.objects.filter(author__name="Austen").update(price=F("price") * 2, copies=F("copies") + 1) == 2
    assert Book.objects.values_list("price", "copies").get(title="Emma") == (19, 4)
    assert not Book.objects.update_or_create(title="Emma", defaults={"copies": 9})[1]
    assert Author.objects.get(name="Austen").delete()[1] == {"library.Book": 2, "library.Author": 1}
    assert titles(Book.objects.all()) == ["It's a \\ 📚", "R.U.R. 100%"]


def test_bulk_operations():
    Author.objects.bulk_create([Author(name="Austen"), Author(name="Eco")], ignore_conflicts=True)
    Author.objects.bulk_create([Author(name="Eco", born=date(1932, 1, 5))], update_conflicts=True, update_fields=["born"])
    assert [a.name for a in Author.objects.filter(born__isnull=False).order_by("born")] == ["Austen", "Čapek", "Eco"]
    books = list(Book.objects.order_by("title"))
    for position, book in enumerate(books):
        book.copies, book.lendable, book.details = position, position == 2, {"position": position}
    assert Book.objects.bulk_update(books, ["copies", "lendable", "details"]) == 3
    assert list(Book.objects.order_by("title").values_list("copies", "lendable", "details")) == [
        (position, position == 2, {"position": position}) for position in range(3)
    ]


@pytest.mark.parametrize(
    "condition, expected",
    [
        (Q(genre__icontains="FICT"), ["R.U.R. 100%"]),
        (Q(genre__contains="FICT"), []),
        (Q(title__iexact="EMMA"), ["Emma"]),
        (Q(title__contains="%"), ["R.U.R. 100%"]),
        (Q(title__startswith="e"), []),
        (Q(title__regex=r"^[A-Z][a-z]{3}$"), ["Emma"]),
        (Q(title__iregex="^p"), ["Persuasion"]),
        (Q(lendable=False) | Q(price__range=(9, 10)), ["Emma", "R.U.R. 100%"]),
        (Q(lendable=True) ^ Q(copies__gt=1), ["Persuasion", "R.U.R. 100%"]),
        (~Q(author__born__year__lt=1800), ["R.U.R. 100%"]),
        (Q(details__pages=474), ["Emma"]),
        (Q(details__pages__lt=300), ["Persuasion"]),
        (Q(details__pages__in=[249, 1]), ["Persuasion"]),
        (Q(details__print__city="London"), ["Emma"]),
        (Q(details__print__city__icontains="lond"), ["Emma"]),
        (Q(details__tags__1="classic"), ["Emma"]),
        (Q(details__rare=True), ["Persuasion"]),
        (Q(details__note=None), ["Emma"]),
        (Q(details__pages__isnull=True), ["R.U.R. 100%"]),
        (Q(details__has_key="rare"), ["Persuasion"]),
        (Q(details__contains={"tags": ["novel"]}), ["Emma"]),
        (Q(details={}), ["R.U.R. 100%"]),
    ],
    ids=str,
)
def test_lookups(condition, expected):
    assert titles(Book.objects.filter(condition)) == expected


def test_reads_json_values():
    emma = Book.objects.filter(title="Emma")
    assert emma.get().details == {"pages": 474, "tags": ["novel", "classic"], "print": {"city": "London"}, "note": None}
    assert emma.values_list("details__pages", "details__print").get() == (474, {"city": "London"})


def test_distinct_and_grouping_of_models_with_json():
    assert titles(Book.objects.filter(author__books__copies__gt=0).distinct()) == ["Emma", "Persuasion", "R.U.R. 100%"]
    assert [book.n for book in Book.objects.annotate(n=Count("author__books")).order_by("title")] == [2, 2, 1]


def test_aggregates():
    assert Book.objects.aggregate(
        total=Sum(F("price") * F("copies")), mean=Avg("copies"), top=Max("price"), n=Count("id", filter=Q(lendable=True))
    ) == {"total": Decimal("51.00"), "mean": 2.0, "top": Decimal("12.00"), "n": 2}
    counted = Author.objects.annotate(n=Count("books"))
    assert [(a.name, a.n) for a in counted.order_by("-n")] == [("Austen", 2), ("Čapek", 1), ("Unpublished", 0)]
    assert counted.filter(n__gt=0).count() == 2
    assert list(Book.objects.values_list("lendable").annotate(Sum("copies")).order_by("lendable")) == [(False, 2), (True, 4)]


def test_subqueries_windows_and_functions():
    own = Book.objects.filter(author=OuterRef("pk"))
    authors = Author.objects.filter(Exists(own)).annotate(best=Subquery(own.order_by("-price").values("title")[:1]))
    assert dict(authors.values_list("name", "best")) == {"Austen": "Persuasion", "Čapek": "R.U.R. 100%"}
    ranked = Book.objects.annotate(place=Window(Rank(), partition_by="author", order_by="price"))
    assert titles(ranked.filter(place=1)) == ["Emma", "R.U.R. 100%"]
    assert Book.objects.values_list(
        Concat(Upper("author__name"), Value(": "), "title"), Length("author__name"), Case(When(copies=2, then=1), default=0)
    ).get(lendable=False) == ("ČAPEK: R.U.R. 100%", 5, 1)
    assert [book.title for book in Book.objects.order_by("price")[1:]] == ["Emma", "Persuasion"]
    assert titles(Book.objects.filter(copies=1).union(Book.objects.filter(copies__lt=3))) == ["Persuasion", "R.U.R. 100%"]


def test_dates_and_durations():
    values = {"id": uuid.uuid4(), "start": START, "period": timedelta(days=14, microseconds=1), "reminder": time(8, 5, 0, 7)}
    Loan.objects.create(book=Book.objects.get(title="Emma"), **values)
    assert Loan.objects.values(*values).get() == values
    assert Loan.objects.filter(start__date=START.date(), start__hour=23, start__week_day=5, start__week=9).exists()
    assert Loan.objects.filter(reminder__lt=time(9), reminder__minute=5, start__time__gt=time(23)).exists()
    assert Loan.objects.values_list(TruncMonth("start"), F("start") + F("period"), F("start") - timedelta(hours=1)).get() == (
        datetime(2024, 2, 1, tzinfo=timezone.utc),
        START + values["period"],
        START - timedelta(hours=1),
    )
    assert list(Author.objects.dates("born", "year")) == [date(1775, 1, 1), date(1890, 1, 1)]


def test_savepoint_rolls_back_only_the_inner_block():
    with transaction.atomic():
        Author.objects.create(name="Kept")
        with pytest.raises(IntegrityError), transaction.atomic():
            Author.objects.create(name="Undone")
            Author.objects.create(name="Austen")
        assert not in_another_connection(Author.objects.filter(name="Kept").exists)
    assert [author.name for author in Author.objects.filter(name__in=["Kept", "Undone"])] == ["Kept"]


def test_select_for_update_locks_rows():
    with transaction.atomic():
        Book.objects.select_related("author").select_for_update(of=["self"]).get(title="Emma")
        free = in_another_connection(lambda: titles(Book.objects.select_for_update(skip_locked=True)))
        assert free == ["Persuasion", "R.U.R. 100%"]
        with pytest.raises(OperationalError, match="3572"):
            in_another_connection(lambda: titles(Book.objects.select_for_update(nowait=True)))


@pytest.mark.parametrize(
    "values, error",
    [
        ({"author_id": 10**9}, IntegrityError),
        ({"copies": -1}, DataError),
        ({"price": None}, IntegrityError),
        ({"title": "x" * 201}, DataError),
    ],
)
def test_constraint_violations_raise_their_exceptions(values, error):
    with pytest.raises(error):
        Book.objects.create(**values)


def test_inspectdb_recovers_the_models():
    models = manage("inspectdb", "library_author", "library_book", "library_loan", "library_book_readers")
    for line in [
        "id = models.BigAutoField(primary_key=True)",
        "name = models.CharField(unique=True, max_length=100)",
        "born = models.DateField(blank=True, null=True)",
        "price = models.DecimalField(max_digits=8, decimal_places=2)",
        "copies = models.PositiveIntegerField()",
        "details = models.JSONField()",
        "author = models.ForeignKey(LibraryAuthor, models.DO_NOTHING, blank=True, null=True)",
        "start = models.DateTimeField()",
        "reminder = models.TimeField(blank=True, null=True)",
        "unique_together = (('book', 'user'),)",
    ]:
        assert line in models
