# The test starts the services many times, and each one waits until the previous one is healthy.
# These checks notice that sooner. Docker uses start_interval from version 25 on.
services:
  gateway: &soon
    healthcheck: {interval: 1s, start_interval: 500ms}
  caddy: *soon
  chat: *soon
  postgres: *soon
  backup: *soon
