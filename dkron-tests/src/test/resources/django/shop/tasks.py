"""Each run leaves a row."""

from django.db import connection
from django.tasks import task


@task
def ship(order: int) -> None:
    with connection.cursor() as cursor:
        cursor.execute("INSERT INTO runs VALUES (%s)", [order])
