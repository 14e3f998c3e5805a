shop:
  target: local
  outputs:
    local:
      type: spark
      method: session
      host: unused
      schema: analytics
      server_side_parameters:
        spark.jars: "{{ env_var('ARROWRAFT_JAR') }}"
        spark.sql.catalog.tikv: io.arrowraft.spark.TikvCatalog
        spark.sql.catalog.tikv.pd.addresses: "{{ env_var('ARROWRAFT_PD', '127.0.0.1:2379') }}"
        spark.sql.defaultCatalog: tikv
        spark.sql.catalogImplementation: in-memory
