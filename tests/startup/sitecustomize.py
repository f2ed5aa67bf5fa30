"""On the PYTHONPATH of the linters and the unit tests, never of a run that is measured.

They build large trees of syntax that stay alive, and Python's default is to look for garbage after every 700 new objects.
"""

import gc

gc.set_threshold(100_000)
