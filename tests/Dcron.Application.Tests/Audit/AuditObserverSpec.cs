using Dcron.Actors.Protocol;
using Dcron.Application.Access;
using Dcron.Application.Alerts;
using Dcron.Application.Audit;
using Dcron.Core.Audit;
using Dcron.Core.Identity;

namespace Dcron.Application.Tests.Audit;

public sealed class AuditObserverSpec
{
    [Fact]
    public async Task Allows_only_recovery_actions_while_the_audit_log_is_unavailable()
    {
        var client = new FakeClient();
        var audit = new FakeAudit { IsDown = true };
        using var access = new CallerContext(
            client.Access,
            client.Tokens.Copy,
            TimeProvider.System,
            new AuditObserver(audit, client)
        );

        await Assert.ThrowsAsync<SchedulerUnavailableException>(() => PerformAsync("node.drain"));
        Assert.True(await PerformAsync("token.revoke"));
        Assert.True(await PerformAsync("backup.create"));
        Assert.Equal("backup.create", audit.LastEntry?.Action);
        Assert.True(await PerformAsync("node.down"));
        Assert.Equal("node.down", audit.LastEntry?.Action);

        Task<bool> PerformAsync(string action) =>
            access.RunAuthorizedChangeAsync(
                Right.Administer,
                new Change(action, "node/b"),
                () => Task.FromResult(true),
                TestContext.Current.CancellationToken
            );
    }

    [Theory]
    [InlineData("web-job", AuditOutcome.Done)]
    [InlineData("healthy-job", AuditOutcome.Failed)]
    public async Task Records_an_alert_as_closed_only_if_it_was_firing(string job, AuditOutcome outcome)
    {
        var client = new FakeClient();
        var audit = new FakeAudit();
        using var access = new CallerContext(
            client.Access,
            client.Tokens.Copy,
            TimeProvider.System,
            new AuditObserver(audit, client)
        );
        var service = new SilenceService(
            access,
            new FakeAlerts(),
            new GuardedClient(client, client.Projection, client.Projection, access)
        );

        await service.AcknowledgeAsync(
            job,
            isNode: false,
            new("", ""),
            TestContext.Current.CancellationToken,
            closes: true
        );

        Assert.Equal(("alert.close", outcome), (audit.LastEntry!.Action, audit.LastEntry.Outcome));
    }
}
