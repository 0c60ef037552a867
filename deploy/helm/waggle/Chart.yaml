apiVersion: v2
name: waggle
description: A cluster of Waggle, the multi-tenant vector database
type: application
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.25.0-0"
