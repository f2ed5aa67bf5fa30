---
orderly_shutdown_enabled: true
