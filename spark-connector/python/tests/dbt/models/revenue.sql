{{ config(materialized=var('revenue', 'table')) }}

select customer, sum(amount) as total from {{ ref('valid_orders') }} group by customer
