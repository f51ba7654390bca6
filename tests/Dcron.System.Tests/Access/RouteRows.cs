using static Dcron.SystemTests.Access.AllowedCallers;

namespace Dcron.SystemTests.Access;

/// <param name="Request">The method and route pattern, with an optional query.</param>
/// <param name="Body">The request body. JOB is replaced with a job name.</param>
internal sealed record RouteRow(AllowedCallers Who, string Request, string? Body = null)
{
    /// <summary>The request would stop the node, so it is sent only for callers that must be refused.</summary>
    public bool StopsNode { get; init; }

    public string Route => Request.EndsWith('}') ? Request : Request.Split('?')[0];
}

/// <summary>Every route and its allowed callers. <see cref="RightsMatrixSpec"/> sends the requests in this
/// order.</summary>
internal static class RouteRows
{
    private const string Job =
        """{"name": "JOB", "labels": {"team": "web"}, "schedule": "@manually", "work": {"kind": "noop"}}""";
    private const string DkronJob =
        """{"name": "JOB", "metadata": {"team": "web"}, "schedule": "@manually", "executor": "noop"}""";

    private static readonly (AllowedCallers Who, string Path)[] Pages =
    [
        (Viewers, "/"),
        (Viewers, "/jobs"),
        (Viewers, "/jobs/{Name}"),
        (Viewers, "/executions/{Name}"),
        (Viewers, "/timeline"),
        (Viewers, "/deleted"),
        (Viewers, "/night"),
        (Viewers, "/runs"),
        (Viewers, "/search"),
        (Viewers, "/wall"),
        (Viewers, "/pauses"),
        (Viewers, "/queue"),
        (Viewers, "/calendars"),
        (Viewers, "/calendars/{Name}"),
        (Viewers, "/nodes"),
        (Viewers, "/nodes/{Name}"),
        (Viewers, "/cluster"),
        (Viewers, "/me"),
        (Viewers, "/tokens"),
        (Viewers, "/not-found"),
        (Editors, "/new"),
        (Editors, "/jobs/{Name}/edit"),
        (Editors, "/import"),
        (Operators, "/changes"),
        (Editors, "/spread"),
        (Viewers, "/alerts"),
        (ViewersOfAll, "/alerts/channels"),
        (Administrators, "/audit"),
    ];

    public static readonly RouteRow[] All =
    [
        // Public routes.
        new(Anybody, "GET /health/live"),
        new(Anybody, "GET /health/ready"),
        new(Anybody, "GET /health"),
        new(Anybody, "GET /ui/{**page}"),
        new(Anybody, "GET /api/badge:public"),
        new(Anybody, "GET /openapi/v1.json"),
        new(Anybody, "GET /docs/scalar.js"),
        new(Anybody, "GET /docs/scalar.aspnetcore.js"),
        new(Anybody, "GET /docs/favicon.svg"),
        new(Anybody, "GET /docs/{documentName?}"),
        // The web UI.
        new(Anybody, "GET /sign-in"),
        new(Anybody, "POST /sign-in"),
        new(Anybody, "POST /sign-out"),
        .. Pages.Select(page => new RouteRow(page.Who, $"GET {page.Path}")),
        new(Viewers, "GET /_blazor"),
        new(Viewers, "GET /_blazor/negotiate"),
        new(Viewers, "GET /_blazor/disconnect/"),
        new(Viewers, "GET /_blazor/initializers/"),
        new(Viewers, "GET /_framework/opaque-redirect"),
        // Read-only routes.
        new(Viewers, "GET /api/whoami"),
        new(Viewers, "GET /api/tokens"),
        new(Viewers, "GET /api/jobs"),
        new(Viewers, "GET /api/jobs:export?full=true"),
        new(Viewers, "GET /api/jobs:deleted"),
        new(Viewers, "GET /api/jobs/{name}"),
        new(Viewers, "GET /api/jobs/{name}/revisions"),
        new(Viewers, "GET /api/jobs/{name}/executions"),
        new(Viewers, "GET /api/jobs/{name}/accounting"),
        new(Viewers, "GET /api/jobs/{name}/why"),
        new(Viewers, "GET /api/jobs/{name}/next"),
        new(Viewers, "GET /api/jobs/{name}/backfill"),
        new(Viewers, "GET /api/executions"),
        new(Viewers, "GET /api/executions/{id}"),
        new(Viewers, "GET /api/executions/{id}/output"),
        new(Viewers, "GET /api/executions/{id}/output?follow=true"),
        new(Viewers, "GET /api/night?when=1h"),
        new(Viewers, "GET /api/badge"),
        new(Viewers, "GET /api/timeline"),
        new(Viewers, "GET /api/events"),
        new(Viewers, "GET /api/queue"),
        new(Viewers, "GET /api/pauses"),
        new(Viewers, "GET /api/schedule/preview?schedule=@daily"),
        new(Viewers, "POST /api/preview", """{"schedule": "@daily"}"""),
        new(Viewers, "GET /api/calendars"),
        new(Viewers, "GET /api/calendars/{name}"),
        new(Viewers, "GET /api/calendars/{name}/preview"),
        new(Viewers, "GET /api/nodes"),
        new(Viewers, "GET /api/node-groups?by=dc"),
        new(Viewers, "GET /api/nodes/{name}"),
        new(Viewers, "GET /api/cluster"),
        new(Viewers, "GET /api/findings"),
        new(Viewers, "GET /api/causes"),
        new(Viewers, "GET /api/rerun-preview?of=none"),
        new(Viewers, "GET /api/certificates"),
        new(Viewers, "GET /api/ops"),
        new(Viewers, "POST /api/ops", """{"line": "help"}"""),
        new(Viewers, "GET /api/jobs/{name}/audit"),
        new(Administrators, "GET /api/audit"),
        new(Administrators, "GET /api/audit:export"),
        new(Administrators, "POST /api/backup:create"),
        new(Administrators, "POST /api/backup:restore", "{}"),
        new(Viewers, "GET /api/alerts"),
        new(Viewers, "GET /api/alerts/status"),
        new(ViewersOfAll, "GET /api/alerts/deliveries"),
        new(Administrators, "POST /api/alerts/test"),
        new(ViewersOfAll, "GET /api/channels"),
        new(ViewersOfAll, "GET /api/channels/{name}"),
        new(Administrators, "PUT /api/channels/{name}", "{}"),
        new(Administrators, "DELETE /api/channels/{name}"),
        new(Operators, "POST /api/alerts/close", """{"job": "JOB"}"""),
        new(Operators, "POST /api/alerts/acknowledge", """{"job": "JOB"}"""),
        new(Operators, "POST /api/alerts/unacknowledge", """{"job": "JOB"}"""),
        new(Viewers, "GET /api/silences"),
        new(
            Operators,
            "POST /api/silences",
            $$"""{"jobs": ["legacy-*"], "until": "{{TimeProvider.System.GetUtcNow().AddDays(1):O}}"}"""
        ),
        new(Operators, "DELETE /api/silences/{id}"),
        new(ViewersOfAll, "GET /metrics"),
        new(Viewers, "GET /debug/vars"),
        new(Viewers, "GET /v1/"),
        new(Viewers, "GET /v1/members"),
        new(Viewers, "GET /v1/leader"),
        new(Viewers, "GET /v1/isleader"),
        new(Viewers, "GET /v1/pause"),
        new(Viewers, "GET /v1/busy"),
        new(Viewers, "POST /v1/busy"),
        new(Viewers, "GET /v1/stats"),
        new(Viewers, "GET /v1/jobs"),
        new(Viewers, "GET /v1/jobs/{job}"),
        new(Viewers, "GET /v1/jobs/{job}/executions"),
        new(Viewers, "GET /v1/jobs/{job}/executions/{id}"),
        new(Viewers, "GET /v1/executions/{job}"),
        // The caller's own tokens.
        new(Viewers, "POST /api/tokens", """{"name": "own", "role": "viewer", "labels": {"team": "web"}}"""),
        new(Viewers, "DELETE /api/tokens/{id}"),
        // Operating existing jobs.
        new(Operators, "POST /api/jobs/{name}/run"),
        new(Operators, "POST /api/night:rerun", """{"dueTimes": ["none.20261124T070000Z"]}"""),
        new(Operators, "POST /api/executions/{id}/kill"),
        new(Operators, "POST /api/executions/{id}/mark-succeeded", """{"reason": "repaired"}"""),
        new(Operators, "POST /api/jobs/{name}/pause"),
        new(Operators, "POST /api/jobs/{name}/resume"),
        new(
            Operators,
            "POST /api/jobs/{name}/backfill",
            """{"from": "2025-01-01T00:00:00Z", "to": "2025-01-02T00:00:00Z"}"""
        ),
        new(Operators, "DELETE /api/jobs/{name}/backfill"),
        new(Operators, "POST /api/pauses", """{"label": "team=web"}"""),
        new(Operators, "DELETE /api/pauses/{id}"),
        new(OperatorsOfAll, "POST /api/pauses", """{"label": "team=none"}"""),
        new(Operators, "POST /v1/jobs/{job}"),
        new(Operators, "POST /v1/jobs/{job}/run"),
        new(Operators, "POST /v1/jobs/{job}/toggle"),
        new(Operators, "POST /v1/jobs/{job}/toggle?again"),
        // Bulk changes and undo.
        new(Operators, "POST /api/changes", """{"action": "resume", "jobs": ["JOB"]}"""),
        new(Operators, "POST /api/changes?dryRun=true", """{"action": "pause", "all": true}"""),
        new(Editors, "POST /api/changes", """{"action": "edit", "jobs": ["JOB"], "set": {"retries": 1}}"""),
        new(
            EditorsOfAll,
            "POST /api/changes?dryRun=true",
            """{"action": "calendar", "calendar": {"name": "c", "dates": ["2030-01-01"]}}"""
        ),
        new(Administrators, "POST /api/changes", """{"action": "drain", "node": "none"}"""),
        new(Operators, "GET /api/changes"),
        new(Operators, "POST /api/changes/{id}/undo"),
        // Changing jobs.
        new(Editors, "POST /api/jobs/{name}/run", """{"environment": {"A": "b"}}"""),
        new(Editors, "POST /api/jobs/{name}/run", """{"arguments": ["a"]}"""),
        new(Editors, "PUT /api/jobs/{name}", Job),
        new(Editors, "POST /api/jobs:apply", $"[{Job}]"),
        new(Editors, "DELETE /api/jobs/{name}"),
        new(Editors, "POST /api/jobs/{name}/restore"),
        new(Editors, "POST /v1/jobs", DkronJob),
        new(Editors, "PATCH /v1/jobs", DkronJob),
        new(Editors, "PUT /v1/jobs/{job}", DkronJob),
        new(Editors, "POST /v1/restore"),
        new(Editors, "DELETE /api/executions/{id}/output"),
        new(Editors, "DELETE /api/jobs/{name}/output"),
        new(Editors, "POST /api/jobs/{name}/redact"),
        new(Editors, "DELETE /v1/jobs/{job}/executions"),
        new(Editors, "DELETE /v1/jobs/{job}"),
        // Cluster-wide operations.
        new(EditorsOfAll, "PUT /api/calendars/{name}", """{"dates": ["2030-01-01"]}"""),
        new(EditorsOfAll, "POST /api/calendars/{name}:import"),
        new(EditorsOfAll, "DELETE /api/calendars/{name}"),
        new(EditorsOfAll, "POST /api/cluster/pause"),
        new(EditorsOfAll, "POST /api/cluster/resume"),
        new(EditorsOfAll, "POST /v1/pause"),
        new(EditorsOfAll, "POST /v1/unpause"),
        // Node operations. No node stops: the named nodes do not exist, and the cluster has no CA.
        new(Administrators, "POST /api/nodes/{name}/drain"),
        new(Administrators, "POST /api/nodes/{name}/undrain"),
        new(Administrators, "POST /api/cluster/leave", """{"node": "none"}"""),
        new(Administrators, "POST /api/cluster/down", """{"node": "none"}"""),
        new(Administrators, "POST /api/cluster/down-unreachable"),
        new(Administrators, "POST /api/cluster/handover"),
        new(Administrators, "POST /api/cluster/reset-clock"),
        new(Administrators, "POST /api/cluster/accept-store"),
        new(Administrators, "POST /api/invitations"),
        new(Administrators, "GET /api/invitations"),
        new(Administrators, "DELETE /api/invitations/{id}"),
        new(Administrators, "POST /api/nodes/{name}/retire"),
        new(Administrators, "POST /api/nodes/{name}/revoke"),
        new(Administrators, "POST /api/authority/rotate"),
        new(Administrators, "POST /v1/leave") { StopsNode = true },
    ];

    /// <summary>The commands of <c>dcron pbm</c>.</summary>
    public static readonly (AllowedCallers Who, string Line)[] Commands =
    [
        (Viewers, "cluster show"),
        (Viewers, "cluster status"),
        (Viewers, "cluster tail"),
        (Viewers, "dcron jobs"),
        (Viewers, "dcron leader"),
        (Viewers, "dcron why JOB"),
        (Operators, "dcron run JOB"),
        (Operators, "dcron pause JOB"),
        (Operators, "dcron resume JOB"),
        (Administrators, "dcron drain none"),
        (Administrators, "dcron undrain none"),
        (Administrators, "cluster join no-address"),
        (Administrators, "cluster leave none"),
        (Administrators, "cluster down none"),
        (Administrators, "cluster down-unreachable"),
        (Administrators, "actor hierarchy"),
        (Administrators, "log peek"),
        (Administrators, "log tail"),
    ];
}
