// Tests database/sql with the unmodified MySQL driver. The environment names the server.
package driver

import (
	"context"
	"database/sql"
	"errors"
	"math"
	"os"
	"reflect"
	"sync"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
)

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func equal(t *testing.T, got, want any) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %#v, want %#v", got, want)
	}
}

func errorNumber(_ any, err error) int {
	var failure *mysql.MySQLError
	if errors.As(err, &failure) {
		return int(failure.Number)
	}
	check(err)
	return 0
}

// open returns a pool in which the table account has the accounts 1 and 2, with 100 each.
func open(t *testing.T) *sql.DB {
	db := must(sql.Open("mysql", os.ExpandEnv(
		"${MYSQL_USER}:${MYSQL_PASSWORD}@tcp(${MYSQL_HOST}:${MYSQL_PORT})/${MYSQL_DATABASE}?parseTime=true")))
	t.Cleanup(func() { check(db.Close()) })
	must(db.Exec(`CREATE TABLE IF NOT EXISTS account (
		id BIGINT AUTO_INCREMENT PRIMARY KEY, owner VARCHAR(10) NOT NULL UNIQUE, balance INT NOT NULL)`))
	must(db.Exec("DELETE FROM account"))
	must(db.Exec("INSERT INTO account VALUES (1, 'ann', 100), (2, 'bob', 100)"))
	return db
}

func balance(db *sql.DB, id int64) (amount int) {
	check(db.QueryRow("SELECT balance FROM account WHERE id = ?", id).Scan(&amount))
	return amount
}

func TestPreparedStatementsReturnKeysAndCounts(t *testing.T) {
	db := open(t)
	insert := must(db.Prepare("INSERT INTO account (owner, balance) VALUES (?, ?)"))
	for amount, owner := range []string{"eve", "zoë", "it's"} {
		equal(t, balance(db, must(must(insert.Exec(owner, amount)).LastInsertId())), amount)
	}
	update := must(db.Exec("UPDATE account SET balance = ? WHERE balance < ?", 1, 50))
	equal(t, must(update.RowsAffected()), int64(2))
	var owner string
	check(db.QueryRow("SELECT owner FROM account ORDER BY owner LIMIT ? OFFSET ?", 1, 4).Scan(&owner))
	equal(t, owner, "zoë")
	equal(t, db.QueryRow("SELECT owner FROM account WHERE id = ?", -1).Scan(&owner), sql.ErrNoRows)
}

func TestValuesRoundTripInBothProtocols(t *testing.T) {
	type row struct {
		Flag              bool
		Big               int64
		Unsigned          uint32
		Double            float64
		Price, Text, Span string
		Bytes             []byte
		Day, Instant      time.Time
		Missing           sql.NullString
	}
	want := row{true, math.MinInt64, math.MaxUint32, 0.1, "-12.50", "a\\'📚", "08:30:00.000001", []byte{0, 255, '\''},
		time.Date(2024, 2, 29, 0, 0, 0, 0, time.UTC), time.Date(2024, 2, 29, 1, 2, 3, 456789000, time.UTC), sql.NullString{}}
	db := open(t)
	must(db.Exec(`CREATE TABLE sample (a BOOL, b BIGINT, c INT UNSIGNED, d DOUBLE, e DECIMAL(6, 2), f TEXT, g TIME(6),
		h BLOB, i DATE, j DATETIME(6), k VARCHAR(5))`))
	must(db.Exec("INSERT INTO sample VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)", want.Flag, want.Big, want.Unsigned,
		want.Double, want.Price, want.Text, want.Span, want.Bytes, want.Day, want.Instant, want.Missing))
	text := must(db.Query("SELECT * FROM sample"))
	binary := must(db.Query("SELECT * FROM sample WHERE a = ? AND e = ? AND h = ? AND i = ? AND j = ?",
		want.Flag, want.Price, want.Bytes, want.Day, want.Instant))
	for _, rows := range []*sql.Rows{text, binary} {
		var types []string
		for _, column := range must(rows.ColumnTypes()) {
			types = append(types, column.DatabaseTypeName())
		}
		equal(t, types, []string{"TINYINT", "BIGINT", "UNSIGNED INT", "DOUBLE", "DECIMAL", "TEXT", "TIME", "BLOB",
			"DATE", "DATETIME", "VARCHAR"})
		var got row
		equal(t, rows.Next(), true)
		check(rows.Scan(&got.Flag, &got.Big, &got.Unsigned, &got.Double, &got.Price, &got.Text, &got.Span,
			&got.Bytes, &got.Day, &got.Instant, &got.Missing))
		equal(t, got, want)
		check(rows.Close())
	}
}

func TestConcurrentTransfersLoseNoUpdate(t *testing.T) {
	db := open(t)
	var transfers sync.WaitGroup
	for range 8 {
		transfers.Add(1)
		go func() {
			defer transfers.Done()
			tx := must(db.Begin())
			var amount int
			check(tx.QueryRow("SELECT balance FROM account WHERE id = ? FOR UPDATE", 1).Scan(&amount))
			must(tx.Exec("UPDATE account SET balance = ? WHERE id = ?", amount-5, 1))
			must(tx.Exec("UPDATE account SET balance = balance + ? WHERE id = ?", 5, 2))
			check(tx.Commit())
		}()
	}
	transfers.Wait()
	equal(t, []int{balance(db, 1), balance(db, 2)}, []int{60, 140})
}

func TestTransactionOptionsAndRollback(t *testing.T) {
	db := open(t)
	for level, seen := range map[sql.IsolationLevel]int{sql.LevelRepeatableRead: 0, sql.LevelReadCommitted: 1} {
		tx := must(db.BeginTx(context.Background(), &sql.TxOptions{Isolation: level, ReadOnly: true}))
		var before, after int
		check(tx.QueryRow("SELECT balance FROM account WHERE id = 1").Scan(&before))
		must(db.Exec("UPDATE account SET balance = balance + 1 WHERE id = 1"))
		check(tx.QueryRow("SELECT balance FROM account WHERE id = 1").Scan(&after))
		equal(t, after-before, seen)
		equal(t, errorNumber(tx.Exec("DELETE FROM account")), 1792)
		check(tx.Commit())
	}
	tx := must(db.Begin())
	must(tx.Exec("UPDATE account SET balance = 0"))
	equal(t, errorNumber(db.Exec("SELECT * FROM account FOR UPDATE NOWAIT")), 3572)
	check(tx.Rollback())
	equal(t, balance(db, 2), 100)
}

func TestErrorsHaveMySQLNumbers(t *testing.T) {
	db := open(t)
	insert := "INSERT INTO account (owner, balance) VALUES (?, ?)"
	equal(t, errorNumber(db.Exec(insert, "ann", 0)), 1062)
	equal(t, errorNumber(db.Exec(insert, nil, 0)), 1048)
	equal(t, errorNumber(db.Exec(insert, "much too long", 0)), 1406)
	equal(t, errorNumber(db.Exec(insert, "eve", int64(math.MaxInt64))), 1264)
	equal(t, errorNumber(db.Prepare("SELECT * FROM missing WHERE id = ?")), 1146)
	equal(t, errorNumber(db.Exec("SELECT missing FROM account")), 1054)
	equal(t, errorNumber(db.Exec("SELEKT 1")), 1064)
}
