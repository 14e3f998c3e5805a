"""Uses SQLAlchemy's ORM and reflection with its stock dialect for PyMySQL."""

import enum
import os
from datetime import datetime
from decimal import Decimal

import pytest
import sqlalchemy as sa
from sqlalchemy import ForeignKey, String, func, select
from sqlalchemy.dialects.mysql import insert
from sqlalchemy.exc import IntegrityError, OperationalError
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, joinedload, mapped_column, relationship, selectinload
from sqlalchemy.orm.exc import StaleDataError

URL = "mysql+pymysql://{MYSQL_USER}:{MYSQL_PASSWORD}@{MYSQL_HOST}:{MYSQL_PORT}/{MYSQL_DATABASE}".format(**os.environ)


class Base(DeclarativeBase):
    pass


class State(enum.Enum):
    NEW = 1
    PAID = 2


class Customer(Base):
    __tablename__ = "customer"
    id: Mapped[int] = mapped_column(primary_key=True)
    email: Mapped[str] = mapped_column(String(80), unique=True, comment="Used to log in")
    active: Mapped[bool] = mapped_column(server_default=sa.true())
    visits: Mapped[int] = mapped_column(server_default="0")
    profile: Mapped[dict | None] = mapped_column(sa.JSON)
    photo: Mapped[bytes | None]
    orders: Mapped[list["Order"]] = relationship(
        back_populates="customer", cascade="all, delete-orphan", passive_deletes=True, order_by="Order.id"
    )


class Order(Base):
    __tablename__ = "order"
    id: Mapped[int] = mapped_column(sa.BigInteger, primary_key=True)
    customer_id: Mapped[int] = mapped_column(ForeignKey("customer.id", name="placed_by", ondelete="CASCADE"))
    state: Mapped[State] = mapped_column(default=State.NEW)
    total: Mapped[Decimal] = mapped_column(sa.Numeric(10, 2))
    placed: Mapped[datetime] = mapped_column(server_default=func.now())
    version: Mapped[int] = mapped_column()
    customer: Mapped[Customer] = relationship(back_populates="orders")
    __table_args__ = (sa.Index("by_customer", "customer_id", "placed"), sa.CheckConstraint("total >= 0", name="positive"))
    __mapper_args__ = {"version_id_col": version}


@pytest.fixture(scope="module")
def engine():
    engine = sa.create_engine(URL)
    Base.metadata.create_all(engine)
    yield engine
    Base.metadata.drop_all(engine)
    assert sa.inspect(engine).get_table_names() == []


@pytest.fixture
def session(engine):
    with Session(engine) as session:
        session.execute(sa.delete(Customer))
        orders = [Order(total=Decimal("10.50"), state=State.PAID), Order(total=Decimal("4.25"))]
        session.add(Customer(email="ann", profile={"city": "Köln", "age": 41}, photo=b"\x00\xff'\\", orders=orders))
        session.add(Customer(email="bob", active=False))
        session.commit()
        yield session


def customer(session, email):
    return session.scalars(select(Customer).filter_by(email=email)).one()


def test_reads_values_and_server_defaults(session):
    ann = customer(session, "ann")
    assert (ann.active, ann.visits, ann.profile, ann.photo) == (True, 0, {"city": "Köln", "age": 41}, b"\x00\xff'\\")
    assert [(order.state, order.total) for order in ann.orders] == [(State.PAID, 10.5), (State.NEW, 4.25)]
    assert ann.orders[0].placed <= session.scalar(select(func.now()))


@pytest.mark.parametrize("loader", [joinedload, selectinload])
def test_loads_relationships_eagerly(session, loader):
    query = select(Customer).options(loader(Customer.orders)).order_by(Customer.email).limit(2)
    assert [len(found.orders) for found in session.scalars(query).unique()] == [2, 0]


def test_joins_aggregates_and_filters(session):
    totals = select(Customer.email, func.sum(Order.total)).outerjoin(Order).group_by(Customer.id).order_by(Customer.email)
    assert session.execute(totals).all() == [("ann", Decimal("14.75")), ("bob", None)]
    for condition in [
        Customer.active,
        Customer.active.is_(True),
        Customer.orders.any(Order.state == State.PAID),
        Customer.profile["city"].as_string() == "Köln",
        Customer.profile["age"].as_integer() > 40,
        Customer.email.ilike("A%"),
    ]:
        assert session.scalars(select(Customer.email).where(condition)).all() == ["ann"], condition


def test_deleting_a_parent_cascades_in_the_server(session):
    session.delete(customer(session, "ann"))
    session.commit()
    assert session.scalar(select(func.count()).select_from(Order)) == 0


def test_nested_transaction_rolls_back_alone(session):
    session.add(Customer(email="kept"))
    with pytest.raises(IntegrityError, match="1062"), session.begin_nested():
        session.add(Customer(email="undone"))
        session.flush()
        session.add(Customer(email="ann"))
    session.commit()
    assert session.scalars(select(Customer.email).order_by(Customer.email)).all() == ["ann", "bob", "kept"]


def test_upsert_inserts_or_updates(session):
    rows = insert(Customer).values([{"email": "ann", "visits": 2}, {"email": "eve", "visits": 5}])
    upsert = rows.on_duplicate_key_update(visits=Customer.visits + rows.inserted.visits)
    assert [session.execute(upsert).rowcount for _ in range(2)] == [3, 4]
    assert dict(session.execute(select(Customer.email, Customer.visits)).all()) == {"ann": 4, "bob": 0, "eve": 10}


def test_version_column_detects_a_concurrent_update(session, engine):
    order = customer(session, "ann").orders[0]
    with Session(engine) as other, other.begin():
        other.get(Order, order.id).total = 1
    order.total = 2
    with pytest.raises(StaleDataError):
        session.commit()


def test_locked_row_rejects_nowait(session, engine):
    ann = select(Customer).filter_by(email="ann")
    session.execute(ann.with_for_update())
    with Session(engine) as other, pytest.raises(OperationalError, match="3572"):
        other.execute(ann.with_for_update(nowait=True))


def test_reflects_columns(engine):
    def columns(table):
        return [(c["name"], str(c["type"]), c["nullable"], c["default"]) for c in sa.inspect(engine).get_columns(table)]

    assert columns("customer") == [
        ("id", "INTEGER", False, None),
        ("email", "VARCHAR(80)", False, None),
        ("active", "TINYINT", False, "'1'"),
        ("visits", "INTEGER", False, "'0'"),
        ("profile", "JSON", True, None),
        ("photo", "BLOB", True, None),
    ]
    assert [column[1] for column in columns("order")] == ["BIGINT", "INTEGER", "ENUM", "DECIMAL(10, 2)", "DATETIME", "INTEGER"]


def test_reflects_keys_and_indexes(engine):
    inspector = sa.inspect(engine)
    assert inspector.get_pk_constraint("order")["constrained_columns"] == ["id"]
    assert [key["column_names"] for key in inspector.get_unique_constraints("customer")] == [["email"]]
    assert [check["name"] for check in inspector.get_check_constraints("order")] == ["positive"]
    assert [(index["name"], index["column_names"]) for index in inspector.get_indexes("order")] == [
        ("by_customer", ["customer_id", "placed"])
    ]
    [key] = inspector.get_foreign_keys("order")
    assert (key["name"], key["referred_table"], key["options"]) == ("placed_by", "customer", {"ondelete": "CASCADE"})


def test_queries_reflected_tables(session, engine):
    metadata = sa.MetaData()
    metadata.reflect(engine)
    customers, orders = metadata.sorted_tables
    assert (customers.c.id.autoincrement, customers.c.email.comment) == (True, "Used to log in")
    assert orders.c.state.type.enums == ["NEW", "PAID"]
    paid = select(customers.c.email).join(orders).where(orders.c.state == "PAID")
    assert session.scalars(paid).all() == ["ann"]
