"""Serves moto's DynamoDB on loopback: python moto-dynamodb.py PORT

moto works on the parts of a transaction one by one, and takes a failed one back by putting the tables back as they were:
what others write meanwhile is lost. DynamoDB's transactions are isolated, so here one request is worked on at a time. It is
read whole before, and answered after, so that a slow client hinders nobody. Nor does moto know tokens: a transaction that was
committed is answered again when it comes again, and not done twice.
"""
import copy
import io
import logging
import re
import sys
import threading

from moto.dynamodb.models.table import Table
from moto.server import DomainDispatcherApplication, create_backend_app
from werkzeug.serving import run_simple

moto = DomainDispatcherApplication(create_backend_app)
one_at_a_time = threading.Lock()
TOKEN = re.compile(rb'"ClientRequestToken": *"([^"]+)"')
committed = {}


def copy_of(table, _memo):
    """Before each transaction moto copies every item of its tables. Puts and deletes change none, so they can be shared."""
    other = copy.copy(table)
    other.items = copy.copy(table.items)
    if table.has_range_key:
        other.items.update({key: dict(rows) for key, rows in table.items.items()})
    return other


def query(table, hash_key, *arguments, whole=Table.query, **named):
    """moto sorts the whole table for each query; here it sees one partition."""
    part = copy.copy(table)
    part.items = {hash_key: table.items[hash_key]} if hash_key in table.items else {}
    return whole(part, hash_key, *arguments, **named)


Table.__deepcopy__ = copy_of
Table.query = query


def isolated(environ, start_response):
    body = environ["wsgi.input"].read(int(environ.get("CONTENT_LENGTH") or 0))
    environ["wsgi.input"] = io.BytesIO(body)
    token = TOKEN.search(body)
    with one_at_a_time:
        answer = committed.get(token[1]) if token else None
        if not answer:
            answer = answer_of_moto(environ)
            if token and answer[0].startswith("200"):
                committed[token[1]] = answer
    status, headers, content = answer
    start_response(status, headers)
    return [content]


def answer_of_moto(environ):
    said = []
    content = b"".join(moto(environ, lambda status, headers, exc_info=None: said.extend((status, headers))))
    return said[0], said[1], content


logging.getLogger("werkzeug").setLevel(logging.ERROR)
run_simple("127.0.0.1", int(sys.argv[1]), isolated, threaded=True)
