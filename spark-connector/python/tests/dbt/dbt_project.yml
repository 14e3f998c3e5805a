name: shop
profile: shop
models:
  +file_format: delta
snapshots:
  +file_format: delta
