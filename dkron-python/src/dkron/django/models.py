"""The outbox's table, which the Java library and other writers share. Its format is in docs/6-reference/outbox.md."""

from django.db import models


class OutboxRow(models.Model):
    """A change of a task that no server has stored yet."""

    id = models.BigAutoField(primary_key=True)
    app = models.CharField(max_length=63)
    name = models.CharField(max_length=128)
    task_key = models.CharField(max_length=200)
    request = models.TextField()
    refusal = models.CharField(max_length=1000, null=True)

    class Meta:
        db_table = "dkron_outbox"
        default_permissions = ()
        indexes = [models.Index(fields=["task_key"], name="dkron_outbox_key")]

    def __str__(self) -> str:
        return f"id={self.id} name={self.name} key={self.task_key}"
