-- MariaDB and MySQL. TEXT is too short for a payload of 64 KiB, and utf8mb3 lacks characters.
CREATE TABLE dkron_outbox (
    id       BIGINT AUTO_INCREMENT PRIMARY KEY,
    app      VARCHAR(63) NOT NULL,
    name     VARCHAR(128) NOT NULL,
    task_key VARCHAR(200) NOT NULL,
    request  MEDIUMTEXT NOT NULL,
    refusal  VARCHAR(1000)
) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
CREATE INDEX dkron_outbox_key ON dkron_outbox (task_key);
