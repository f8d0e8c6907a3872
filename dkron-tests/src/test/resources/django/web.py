"""Takes orders, as far as the table `progress` allows. Every fifth transaction is rolled back."""

import time

from django.db import connection, transaction
from shop.tasks import ship

while True:
    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute("SELECT nextval('numbers') FROM progress WHERE (SELECT count(*) FROM orders) < allowed")
        row = cursor.fetchone()
        if row is None:
            time.sleep(0.05)
            continue
        cursor.execute("INSERT INTO orders VALUES (%s)", row)
        ship.enqueue(row[0])
        transaction.set_rollback(row[0] % 5 == 0)
