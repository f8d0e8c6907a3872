"""What Dkron adds to manage.py."""
