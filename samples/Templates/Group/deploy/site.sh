#!/usr/bin/env bash
# Runs the deployment script of the package Hhs.Hosting, so that an update of the package brings its fixes.
set -euo pipefail
project=$(echo "$(dirname "$0")"/../*.csproj)
dotnet restore "$project" --verbosity quiet </dev/null
folder=$(dotnet msbuild "$project" -getProperty:HhsDeployFolder </dev/null)
source "${folder%$'\r'}/site.sh"
