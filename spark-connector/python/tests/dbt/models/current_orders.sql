{{ config(
    materialized='incremental',
    incremental_strategy='merge',
    unique_key='id',
    on_schema_change='append_new_columns',
    tblproperties={'primary-key': 'id'}) }}

select * from {{ ref('valid_orders') }}
{% if is_incremental() %}
where changed > (select max(changed) from {{ this }})
{% endif %}
