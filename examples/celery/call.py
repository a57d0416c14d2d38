"""Sends three tasks, and prints their results."""

from tasks import count_words

texts = ['hello', 'hello again', 'one more time']
calls = [count_words.delay(text) for text in texts]
for text, call in zip(texts, calls):
    print(f'{text}: {call.get(timeout=120)}')
