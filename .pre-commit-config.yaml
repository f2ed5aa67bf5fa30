---
# The hooks use the project's own tools in .venv, which `make setup` installs.
repos:
  - repo: local
    hooks:
      - id: check
        name: make check
        entry: make check
        language: system
        pass_filenames: false
        always_run: true
        stages: [pre-commit]
