{{ config(materialized='incremental', incremental_strategy='insert_overwrite', partition_by='changed') }}

select sum(amount) as total, changed from {{ ref('valid_orders') }}
{% if is_incremental() %}
where changed >= (select max(changed) from {{ this }})
{% endif %}
group by changed
