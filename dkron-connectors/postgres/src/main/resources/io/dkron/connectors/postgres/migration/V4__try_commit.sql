-- The usual case of dkron_commit, with one visit to each row: that function locks a row, compares it, and then writes it.
-- This one writes at once, with the version as a condition. If a condition fails, or another transaction creates one of the
-- keys meanwhile, it takes everything back and returns null; the caller then asks dkron_commit, which says why.
--
-- It is safe at READ COMMITTED, also beside dkron_commit, for the same reason: at its end, every key of the batch is a row
-- that this transaction has changed, locked or inserted. A statement that waited for a row checks its version again.
--
-- Each key is in one of puts, deletes and guards (only expected), in the order of keys. Its entry in the array of versions is
-- the expected version, 0 if it must not exist, or null if any will do. Returns the version of all that was put.
--
-- Plans are made once a session, maybe while the table is still empty. So they must not depend on statistics: without
-- sequential scans, "= ANY (ARRAY[...])" can only be joined by looking each key up in the index.
CREATE FUNCTION dkron_try_commit(
    puts text[], put_versions bigint[], put_values bytea[],
    deletes text[], delete_versions bigint[],
    guards text[], guard_versions bigint[],
    patience_millis integer)
RETURNS bigint
LANGUAGE plpgsql VOLATILE
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off
SET enable_bitmapscan = off
SET jit = off
AS $$
DECLARE
    committed bigint;
    done      bigint[]; -- positions of the keys that a statement found
    absent    text[] := '{}'; -- of deletes and guards
    lacking   boolean; -- a key that was not found is expected to exist
BEGIN
    IF current_setting('synchronous_commit') = 'off' THEN
        PERFORM set_config('synchronous_commit', 'on', true);
    END IF;
    PERFORM set_config('lock_timeout', patience_millis::text, true);
    committed := nextval('dkron_version');

    WITH updated AS (
        UPDATE dkron_entry e SET version = committed, value = p.value
        FROM unnest(puts, put_versions, put_values) WITH ORDINALITY AS p (key, version, value, n)
        WHERE e.key = ANY (ARRAY[p.key]) AND e.version = coalesce(p.version, e.version)
        RETURNING p.n)
    SELECT coalesce(array_agg(n), '{}') INTO done FROM updated;
    IF cardinality(done) < cardinality(puts) THEN
        IF EXISTS (SELECT FROM unnest(put_versions) WITH ORDINALITY AS p (version, n)
                   WHERE p.version <> 0 AND p.n NOT IN (SELECT unnest(done))) THEN
            RAISE SQLSTATE 'DK001';
        END IF;
        INSERT INTO dkron_entry (key, version, value)
        SELECT p.key, committed, p.value FROM unnest(puts, put_values) WITH ORDINALITY AS p (key, value, n)
        WHERE p.n NOT IN (SELECT unnest(done));
    END IF;

    IF cardinality(deletes) > 0 THEN
        WITH deleted AS (
            DELETE FROM dkron_entry e
            USING unnest(deletes, delete_versions) WITH ORDINALITY AS d (key, version, n)
            WHERE e.key = ANY (ARRAY[d.key]) AND e.version = coalesce(d.version, e.version)
            RETURNING d.n)
        SELECT coalesce(array_agg(d.key), '{}'), bool_or(d.version <> 0) INTO absent, lacking
        FROM unnest(deletes, delete_versions) WITH ORDINALITY AS d (key, version, n)
        WHERE d.n NOT IN (SELECT n FROM deleted);
        IF lacking THEN
            RAISE SQLSTATE 'DK001';
        END IF;
    END IF;

    IF cardinality(guards) > 0 THEN
        SELECT absent || array_agg(g.key), bool_or(g.version <> 0) INTO absent, lacking
        FROM unnest(guards, guard_versions) AS g (key, version)
        WHERE (SELECT e.version FROM dkron_entry e WHERE e.key = g.key FOR UPDATE) IS DISTINCT FROM g.version;
        IF lacking THEN
            RAISE SQLSTATE 'DK001';
        END IF;
    END IF;

    -- A missing row cannot be locked. Inserting it proves that it is missing, and others who insert it wait for this transaction.
    IF cardinality(absent) > 0 THEN
        INSERT INTO dkron_entry (key, version, value) SELECT a.key, committed, '' FROM unnest(absent) AS a (key);
        DELETE FROM dkron_entry e WHERE e.key = ANY (absent);
    END IF;
    RETURN committed;
EXCEPTION WHEN unique_violation OR SQLSTATE 'DK001' THEN
    RETURN NULL;
END
$$;
