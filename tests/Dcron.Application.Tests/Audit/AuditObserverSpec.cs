using Dcron.Actors.Protocol;
using Dcron.Application.Access;
using Dcron.Application.Audit;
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
}
