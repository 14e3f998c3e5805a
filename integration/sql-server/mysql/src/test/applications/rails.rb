# Migrates with Active Record from two processes at once, migrates again, and prints the schema and some query results.
require "logger"
require "active_record"
require "tmpdir"

MIGRATIONS = {
  "1_create_shop" => <<~RUBY,
    create_table :customers, comment: "People" do |t|
      t.string :email, null: false, index: { unique: true }
      t.boolean :active, default: true
      t.json :settings
      t.integer :lock_version, default: 0
      t.timestamps
    end
    create_table :orders do |t|
      t.references :customer, foreign_key: { on_delete: :cascade }
      t.decimal :total, precision: 10, scale: 2, default: 0
      t.float :weight
      t.text :note
      t.binary :token, limit: 16
      t.date :due
      t.time :slot
      t.datetime :paid_at, default: -> { "CURRENT_TIMESTAMP" }
      t.check_constraint "total >= 0", name: "positive_total"
    end
    execute "INSERT INTO customers (email, created_at, updated_at) VALUES ('first@example.com', now(), now())"
  RUBY
  "2_change_shop" => <<~RUBY
    change_table :customers, bulk: true do |t|
      t.string :name, limit: 40, after: :email
      t.index [:name, :active], length: { name: 10 }
    end
    rename_column :orders, :note, :remark
    change_column :customers, :name, :string, limit: 80
    change_column_default :orders, :total, 1
    change_column_null :orders, :total, false
    rename_table :orders, :purchases
  RUBY
}.freeze

def connect
  ActiveRecord::Base.establish_connection(
    adapter: "mysql2", encoding: "utf8mb4", host: ENV["MYSQL_HOST"], port: ENV["MYSQL_PORT"], database: ENV["MYSQL_DATABASE"],
    username: ENV["MYSQL_USER"], password: ENV["MYSQL_PASSWORD"]
  )
end

def migrate(directory)
  ActiveRecord::MigrationContext.new(directory, ActiveRecord::SchemaMigration).migrate.size
end

ActiveRecord::Migration.verbose = false
Dir.mktmpdir do |directory|
  MIGRATIONS.each do |name, body|
    File.write("#{directory}/#{name}.rb", "class #{name[2..].camelize} < ActiveRecord::Migration[6.1]\ndef change\n#{body}end\nend")
  end
  connect
  # Active Record creates these two tables before it takes its lock.
  [ActiveRecord::SchemaMigration, ActiveRecord::InternalMetadata].each(&:create_table)
  2.times do
    fork do
      connect
      migrate(directory)
    rescue ActiveRecord::ConcurrentMigrationError
      exit # The other process holds the lock.
    end
  end
  abort "A migration failed." unless Process.waitall.all? { |_, status| status.success? }
  puts "pending: #{migrate(directory)}"
end
ActiveRecord::SchemaDumper.dump

class Customer < ActiveRecord::Base
  has_many :purchases
end

class Purchase < ActiveRecord::Base
  belongs_to :customer
end

ann = Customer.create!(email: "Ann@example.com", settings: { "theme" => "dark" })
[10, 20.5, 7].each { |total| ann.purchases.create!(total: total, weight: 1.1, due: "2024-02-29") }
p Customer.order(:email).pluck(:id, :email, :active, :settings)
p Customer.find_by(email: "ann@EXAMPLE.com").id, Customer.where(id: "abc").count
p Customer.left_joins(:purchases).group(:email).order(:email).average(:total)
p Customer.eager_load(:purchases).where(purchases: { total: 8.. }).limit(1).map { |c| c.purchases.map(&:total).sort }
Purchase.upsert_all([{ id: 1, customer_id: ann.id, total: 11 }])
ann.with_lock { ann.update!(name: "Ann") }
[-> { Customer.create!(email: "ann@example.com") }, -> { Purchase.insert!({ customer_id: 99 }) }, -> { ann.update!(name: "x" * 81) }].each do |write|
  write.call
rescue ActiveRecord::StatementInvalid => e
  p e.class
end
p Purchase.order(:id).pluck(:total, :weight, :due), Customer.where(active: true).delete_all, Purchase.count
