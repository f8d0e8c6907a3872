"""Values on their way through JSON and through the texts of a result."""

import random
import uuid
from datetime import UTC, date, datetime, time
from decimal import Decimal

import pytest

from dkron._codec import dumps, loads, result_of, values_of

TEXTS = ["", "false", "17", '"', "ü\n", "dkron:uuid", "dkron:object", '{"dkron:date": "x"}', "2030-01-02"]
OTHERS = [None, True, False, 0, 2**70, 1.0, uuid.UUID(int=7), Decimal("9.90"), date(2030, 1, 2), time(3, 4, tzinfo=UTC)]


def any_value(dice, depth):
    kind = dice.randrange(4 if depth else 2)
    if kind < 2:
        return dice.choice([*TEXTS, *OTHERS, datetime(2030, 1, 2, 3), datetime(2030, 1, 2, 3, tzinfo=UTC)])
    parts = [any_value(dice, depth - 1) for _ in range(dice.randrange(3))]
    return parts if kind == 2 else {dice.choice(TEXTS): part for part in parts}


@pytest.mark.parametrize("seed", range(5))
def test_any_value_comes_back_with_its_type(seed):
    dice = random.Random(seed)
    for _ in range(500):
        value = any_value(dice, 4)

        assert repr(loads(dumps(value))) == repr(value)
        assert repr(values_of(result_of({"a": value}, task=False))) == repr({"a": value})


def test_other_programs_find_the_usual_texts_in_a_result():
    result = result_of({"mode": "17", "count": 17, "ok": False, "day": date(2030, 1, 2), "all": ["a"]}, task=True)

    texts = {key: text for key, text in result.items() if not key.startswith("_type_")}
    assert texts == {"mode": "17", "count": "17", "ok": "false", "day": "2030-01-02", "all": '["a"]'}
    assert values_of(texts) == texts
