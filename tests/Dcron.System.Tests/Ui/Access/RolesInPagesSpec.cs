using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.SystemTests.SignIn;

namespace Dcron.SystemTests.Ui.Access;

/// <summary>Checks every combination of role, label scope and page. Each caller uses one Blazor circuit, and all data
/// sent over it is inspected.</summary>
[Collection(ClosedCluster.Name)]
public sealed class RolesInPagesSpec(ClosedCluster cluster)
{
    // For each page: text that appears once it has loaded, and its controls with the right that each needs.
    private static readonly Dictionary<string, (string Says, (string Words, Right Right)[] Offers)> Pages = new()
    {
        ["/"] = ("Next runs", []),
        ["/alerts"] = ("No channels configured", [("New silence", Right.Operate), ("Channels", Right.SeeAll)]),
        ["/alerts/channels"] = ("Notification channels", []),
        ["/audit"] = ("token.create", []),
        ["/changes"] = ("Undo skips anything", []),
        ["/calendars"] = ("Days and time windows", [("New calendar", Right.EditAll)]),
        ["/calendars/{Name}"] = ("This calendar does not exist", [("Save", Right.EditAll)]),
        ["/cluster"] = ("Term history", [("Audit", Right.Administer), ("Tokens", Right.OwnTokens)]),
        ["/deleted"] = ("web-old", [("Restore", Right.Edit)]),
        ["/executions/{Name}"] = ("web-output", [("Run now", Right.Operate)]),
        ["/import"] = ("Import jobs", []),
        ["/jobs"] = (
            "Recent runs",
            [("New job", Right.Edit), ("Import", Right.Edit), ("Select web-shop", Right.Operate)]
        ),
        ["/jobs/{Name}"] = (
            "job.put",
            [("Run now", Right.Operate), ("Pause", Right.Operate), ("Edit", Right.Edit), ("More", Right.Edit)]
        ),
        ["/jobs/{Name}/edit"] = ("No changes yet", []),
        ["/me"] = ("Command-line login", [("Sign out", Right.See)]),
        ["/new"] = ("Create job", []),
        ["/night"] = ("Each scheduled run is counted once", []),
        ["/nodes"] = (
            "Valid until",
            [("Drain", Right.Administer), ("Invite a node", Right.Administer), ("Revoke second", Right.Administer)]
        ),
        ["/nodes/{Name}"] = ("No node with this name is connected", []),
        ["/not-found"] = ("There is no page at this URL", []),
        ["/spread"] = ("in the busiest minute", []),
        ["/pauses"] = ("No jobs match", [("Pause by label", Right.Operate), ("Pause all jobs", Right.EditAll)]),
        ["/queue"] = ("No concurrency limits", []),
        ["/runs"] = ("web-shop", []),
        ["/search"] = ("Text to find", []),
        ["/timeline"] = ("web-shop", []),
        ["/tokens"] = ("this browser", [("New token", Right.OwnTokens)]),
        ["/wall"] = ("nodes up", []),
    };

    [Fact]
    public async Task Each_caller_receives_only_permitted_data_and_controls()
    {
        // The administrator's page keeps subscriptions to all jobs active while the other callers browse, so that a
        // leak between callers would show.
        await using var all = await cluster.OpenAsync("", cluster.AdminToken);
        await all.WaitForTextAsync("db-payroll");
        await using var page = await cluster.OpenAsync();
        var sent = page.RecordWebSocketFrames();

        foreach (var role in Enum.GetValues<Role>())
        foreach (var team in new[] { null, "web" })
        {
            var caller = new Caller(
                CallerKind.Token,
                $"{role.ToName()}-{team}",
                role,
                team is null ? [] : [new JobLabel("team", team)]
            );
            await cluster.SignInAsync(page, await cluster.CreateTokenAsync(caller.Name, role.ToName(), team));
            await page.LoadAsync("not-found");
            sent.Clear();
            foreach (var (route, right) in PageRights.Rows)
                await VisitAsync(page, caller, route, right!.Value);
            foreach (var other in new[] { "db-payroll", "db-old" })
                AssertSent(other, !caller.IsLimitedToLabels);

            await page.NavigateInAppAsync(
                "jobs/db-payroll?tab=definition",
                caller.IsLimitedToLabels ? "Job not found" : "job.put"
            );
            await page.NavigateInAppAsync(
                "executions/" + cluster.ExecutionIds["db"],
                caller.IsLimitedToLabels ? "Execution not found" : "db-output"
            );
            AssertSent("db-output", !caller.IsLimitedToLabels);
            AssertSent("web-value", role >= Role.Editor);
            AssertSent("db-value", role >= Role.Editor && !caller.IsLimitedToLabels);

            void AssertSent(string text, bool expected) =>
                Assert.True(
                    string.Concat(sent).Contains(text, StringComparison.Ordinal) == expected,
                    $"{text} to {caller.RoleDescription}: not {expected}"
                );
        }
    }

    [Fact]
    public async Task Prerendered_pages_enforce_the_same_permissions()
    {
        using var viewer = cluster.CreateVisitor();
        await viewer.SignInAsync(await cluster.CreateTokenAsync("first-picture", "viewer", "web"));

        foreach (var (route, right) in PageRights.Rows.ExceptBy(["/cluster", "/pauses"], row => row.Key))
        {
            var answer = (await viewer.GetAsync(ResolveRoute(route))).AssertStatus(
                right is Right.See or Right.OwnTokens ? 200 : 403
            );
            Assert.DoesNotMatch("db-payroll|db-old|web-value", answer.Text);
        }
    }

    private async Task VisitAsync(UiPage page, Caller caller, string route, Right right)
    {
        await page.NavigateInAppAsync(ResolveRoute(route), caller.HasRight(right) ? Pages[route].Says : "Not allowed");
        if (Pages[route].Offers.Length == 0)
            return;
        var offered = await page.Page.EvaluateAsync<string[]>(
            "[...document.querySelectorAll('a, button, input')].map(e => e.ariaLabel ?? e.textContent.trim())"
        );
        foreach (var (words, needed) in Pages[route].Offers)
            Assert.True(
                offered.Contains(words) == caller.HasRight(needed),
                $"{route} offers {caller.RoleDescription}: {string.Join(", ", offered)}. Wrong: {words}"
            );
    }

    private string ResolveRoute(string route) =>
        route switch
        {
            "/executions/{Name}" => "/executions/" + cluster.ExecutionIds["web"],
            "/jobs/{Name}" => "/jobs/web-shop?tab=definition",
            "/timeline" => $"/timeline?hour={TimeProvider.System.GetUtcNow().AddDays(2):yyyy-MM-dd}T03:00Z",
            _ => route.Replace("{Name}", "web-shop", StringComparison.Ordinal),
        };
}
