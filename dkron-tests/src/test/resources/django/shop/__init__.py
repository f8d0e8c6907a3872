"""The shop of DjangoOutageIT."""
