"""Creates the outbox's table."""

from django.db import migrations, models


class Migration(migrations.Migration):
    initial = True

    operations = [
        migrations.CreateModel(
            name="OutboxRow",
            fields=[
                ("id", models.BigAutoField(primary_key=True, serialize=False)),
                ("app", models.CharField(max_length=63)),
                ("name", models.CharField(max_length=128)),
                ("task_key", models.CharField(max_length=200)),
                ("request", models.TextField()),
                ("refusal", models.CharField(max_length=1000, null=True)),
            ],
            options={
                "db_table": "dkron_outbox",
                "default_permissions": (),
                "indexes": [models.Index(fields=["task_key"], name="dkron_outbox_key")],
            },
        ),
    ]
