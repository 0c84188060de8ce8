apiVersion: v2
name: parley
description: One region of Parley, a multi-region chat service
type: application
version: 1.3.0
appVersion: v1.3.0
kubeVersion: ">=1.31.0-0"
home: https://github.com/parley-chat/parley
