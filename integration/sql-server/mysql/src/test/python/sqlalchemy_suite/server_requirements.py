"""The optional features that the suite tests, and the tests that are expected to fail.

SQLAlchemy's base class enables a minimal set of features. ENABLED adds those that its dialect for
MySQL 8 has. What stays disabled does not exist in MySQL, such as sequences, RETURNING and arrays.
"""

from sqlalchemy.testing import exclusions
from sqlalchemy.testing.requirements import SuiteRequirements

ENABLED = """
    autocommit boolean_col_expressions check_constraint_reflection comment_reflection
    computed_columns computed_columns_default_persisted computed_columns_reflect_persisted
    computed_columns_stored cross_schema_fk_reflection ctes ctes_on_dml
    ctes_with_update_delete date_historic datetime_historic datetime_literals dbapi_lastrowid
    delete_from emulated_lastrowid except_ expression_server_defaults
    fk_constraint_option_reflection_ondelete_restrict
    fk_constraint_option_reflection_onupdate_restrict
    foreign_key_constraint_name_reflection foreign_key_constraint_option_reflection_ondelete
    foreign_key_constraint_option_reflection_onupdate foreign_keys_reflect_as_index
    indexes_check_column_order inline_check_constraint_reflection intersect isolation_level
    json_type legacy_unconditional_json_extract mod_operator_as_percent_sign nvarchar_types
    order_by_label_with_expression precision_numerics_enotation_small
    precision_numerics_many_significant_digits precision_numerics_retains_significant_digits
    reflect_table_options regexp_match regexp_replace savepoints schema_create_delete
    server_defaults skip_autocommit_rollback supports_bitwise_and supports_bitwise_or
    supports_bitwise_shift supports_bitwise_xor table_ddl_if_exists tuple_in unicode_ddl
    unique_constraints_reflect_as_index unique_index_reflect_as_unique_constraints update_from
    view_column_reflection view_reflection views window_functions
""".split()

DISABLED = {
    "datetime_microseconds": "MySQL: the dialect declares DATETIME without a fraction",
    "time_microseconds": "MySQL: the dialect declares TIME without a fraction",
    "date_implicit_bound": "MySQL: PyMySQL sends a date as a string, so SELECT returns a string",
    "datetime_implicit_bound": "MySQL: as for dates",
    "time_implicit_bound": "MySQL: as for dates",
    "unbounded_varchar": "MySQL: VARCHAR requires a length",
    "sql_expression_limit_offset": "MySQL: LIMIT and OFFSET are constants",
    "column_collation_reflection": "MySQL: the test declares VARCHAR without a length",
    "precision_generic_float_type": "MySQL: the generic FLOAT has single precision",
    "computed_columns_virtual": "Arrowraft stores all generated columns",
    "indexes_with_expressions": "Arrowraft has no indexes on expressions",
    "temporary_tables": "not yet verified with this suite",
    "temp_table_reflection": "not yet verified with this suite",
}

# Each test whose id matches a pattern must fail.
EXPECTED_FAILURES = {
    r"_quoted_name\[(fk|ix|uq)\.with\.dots\]": "The name of an index cannot contain a dot",
    r"ComponentReflectionTest.*::test_get_unique_constraints\[": "The name of an index cannot contain a dot",
    r"test_server_defaults\[Integer-default[346]": "A constant default such as 3 + 5 is stored as its value",
    r"test_invalid_level_": "The expected message lists SERIALIZABLE, which Arrowraft rejects",
}


class Requirements(SuiteRequirements):
    def get_order_by_collation(self, config):
        return "utf8mb4_0900_ai_ci"

    def get_isolation_levels(self, config):
        return {
            "default": "REPEATABLE READ",
            "supported": ["READ COMMITTED", "REPEATABLE READ", "AUTOCOMMIT"],
        }


for name in ENABLED:
    setattr(Requirements, name, property(lambda self: exclusions.open()))
for name, reason in DISABLED.items():
    setattr(Requirements, name, property(lambda self, reason=reason: exclusions.closed(reason)))
