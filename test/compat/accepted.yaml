# Differences from the release that were accepted, as AREA: {REASON: [LINE]}. Each is the exact line
# that `make check-compat` prints, so that it hides no other one. Empty this file after a release.
