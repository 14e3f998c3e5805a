{% macro spark__file_format_clause() %}
  using tikv
{% endmacro %}

{% macro spark__list_relations_without_caching(relation) %}
  {% set rows = [] %}
  {% for row in run_query("show table extended in " ~ relation.schema ~ " like '*'") %}
    {% do rows.append([row[0], row[1], row[2], row[3] | replace("Provider: tikv", "Provider: delta")]) %}
  {% endfor %}
  {% do return(rows) %}
{% endmacro %}
