// Package rabbitmqtest runs Debian's RabbitMQ for tests: on loopback, in a temporary folder and with its own names.
package rabbitmqtest
