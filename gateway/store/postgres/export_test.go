package postgres

import "time"

// AllOutboxRows is the statement with which the outbox begins.
const AllOutboxRows = allOutboxRows

// Waiting returns how many operations wait for a connection.
func (db *DB) Waiting() int {
	db.pool.mu.Lock()
	defer db.pool.mu.Unlock()
	return len(db.pool.waiting)
}

// IsBuilding reports whether indexes are being checked or built.
func (db *DB) IsBuilding() bool { return db.building.Load() }

// SweptTables returns how many tables have hints, and SweepOf a sweep that begins with one of them.
func SweptTables() int { return len(sweptTables()) }

func SweepOf(table int) *HintSweep { return &HintSweep{table: table} }

// Abandon acts as if the reservation of a file had timed out.
func (db *DB) Abandon(id string) { db.abandoned.add(id, db.cfg.Now().Add(-2*lateCommit)) }

// Migrations returns the SQL of each migration.
func Migrations() (list []string) {
	for _, m := range migrations() {
		list = append(list, m.sql)
	}
	return list
}

// SetPatience replaces the time after which a statement without a deadline is reported.
func (db *DB) SetPatience(d time.Duration) { db.patience = d }
