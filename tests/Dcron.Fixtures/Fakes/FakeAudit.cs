using Dcron.Actors.Audit;
using Dcron.Actors.Protocol;
using Dcron.Core.Audit;
using Dcron.Core.Primitives;

namespace Dcron.Fixtures;

/// <summary>An audit log with one fully populated entry.</summary>
internal sealed class FakeAudit : IAudit
{
    private static readonly AuditEntry Entry = new(
        new AuditCaller("token", "deploy", "id1", "192.0.2.7", "api"),
        "job.put",
        "job/backup"
    )
    {
        Before = """{"schedule":"@daily"}""",
        After = """{"schedule":"@hourly"}""",
        RevisionBefore = 1,
        RevisionAfter = 2,
    };

    public bool IsEnabled => true;

    public bool IsDown { get; init; }

    public AuditEntry? LastEntry { get; private set; }

    public async Task<T> RunAuditedChangeAsync<T>(
        AuditEntry asked,
        Func<Task<T>> change,
        Func<AuditEntry, T, AuditEntry> ended,
        CancellationToken cancel
    )
    {
        if (IsDown)
            throw new SchedulerUnavailableException("The audit is out of reach.");
        var answer = await change();
        LastEntry = ended(asked, answer);
        return answer;
    }

    public void RecordEvent(AuditEntry entry) => LastEntry = entry;

    public Task<Page<AuditEntry>> ListAsync(AuditQuery query, string? cursor, int limit, CancellationToken cancel) =>
        Task.FromResult(new Page<AuditEntry>([Entry], null));

    public Task ReplaceAsync(AuditEntry redacted) => Task.FromResult(LastEntry = redacted);
}
