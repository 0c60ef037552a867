package main

import (
	"context"
	"net/url"

	"github.com/neo4j/neo4j-go-driver/v6/neo4j"
	"github.com/neo4j/neo4j-go-driver/v6/neo4j/config"
	"github.com/neo4j/neo4j-go-driver/v6/neo4j/notifications"
)

// Concurrent writes can deadlock in Neo4j. A retry counts as time of the same operation.
const attempts = 5

type boltConnection struct {
	session neo4j.Session
}

// connectBolt follows the driver's advice for throughput: a named database, and no notifications.
func connectBolt(address *url.URL, key string) (connection, error) {
	auth := neo4j.NoAuth()
	if key != "" {
		auth = neo4j.BasicAuth("neo4j", key, "")
	}
	driver, err := neo4j.NewDriver(address.String(), auth, func(settings *config.Config) {
		settings.TelemetryDisabled = true
		settings.NotificationsMinSeverity = notifications.DisabledLevel
	})
	if err != nil {
		return nil, err
	}
	ctx := context.Background()
	session := driver.NewSession(ctx, neo4j.SessionConfig{DatabaseName: "neo4j", FetchSize: neo4j.FetchAll})
	return boltConnection{session}, driver.VerifyConnectivity(ctx)
}

func (c boltConnection) run(statement string, parameters map[string]any) (any, error) {
	for attempt := 1; ; attempt++ {
		rows, err := c.attempt(statement, parameters)
		if err == nil || attempt == attempts || !neo4j.IsNeo4jError(err) || !neo4j.IsRetryable(err) {
			return rows, err
		}
	}
}

func (c boltConnection) attempt(statement string, parameters map[string]any) ([][]any, error) {
	ctx := context.Background()
	result, err := c.session.Run(ctx, statement, parameters)
	if err != nil {
		return nil, err
	}
	rows := [][]any{}
	for result.Next(ctx) {
		rows = append(rows, result.Record().Values)
	}
	return rows, result.Err()
}
