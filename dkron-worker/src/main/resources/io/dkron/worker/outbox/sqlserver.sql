-- SQL Server. Unless the database has READ_COMMITTED_SNAPSHOT ON, reads wait for open transactions.
CREATE TABLE dkron_outbox (
    id       BIGINT IDENTITY PRIMARY KEY,
    app      NVARCHAR(63) COLLATE Latin1_General_BIN2 NOT NULL,
    name     NVARCHAR(128) COLLATE Latin1_General_BIN2 NOT NULL,
    task_key NVARCHAR(200) COLLATE Latin1_General_BIN2 NOT NULL,
    request  NVARCHAR(MAX) NOT NULL,
    refusal  NVARCHAR(1000)
);
CREATE INDEX dkron_outbox_key ON dkron_outbox (task_key);
