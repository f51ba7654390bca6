using System.Security.Cryptography;

namespace Dcron.Application.Access;

/// <summary>Records one caller's commands for undo, and groups them into changes. In the UI, each command is a separate
/// change.</summary>
public sealed class ChangeRecorder(ChangeLog changeLog, CallerContext callerContext)
{
    private const int IdLength = 10;

    private string? groupKey;
    private ChangeHeader? bulkChangeHeader;
    private int stepCount;

    public int RecordedStepCount => Volatile.Read(ref stepCount);

    /// <summary>Makes all commands of this request one change.</summary>
    /// <param name="key">Requests by one caller with the same key form one change. If null or empty, the request is a
    /// change by itself.</param>
    public void GroupIntoOneChange(string? key) => groupKey = string.IsNullOrEmpty(key) ? NewId() : key;

    internal static string NewId() => RandomNumberGenerator.GetHexString(IdLength, lowercase: true);

    internal static ChangeHeader NewHeader(string id, CallerContext access, string by, string title)
    {
        var caller = access.RequirePermission(Right.Operate) with { TokenId = null, ExpiresAt = null };
        return new(id, caller, access.FormatAuthor(by), access.Now, title);
    }

    internal ChangeRecorder AsOneChange() =>
        groupKey is null && bulkChangeHeader is null
            ? new ChangeRecorder(changeLog, callerContext) { groupKey = NewId() }
            : this;

    internal ChangeRecorder ForBulkChange(ChangeHeader header) =>
        new(changeLog, callerContext) { bulkChangeHeader = header };

    /// <summary>Stores the expected steps while the command runs, so the usual case needs one write and no extra wait.
    /// If the reply is lost, they are kept: the command may have been applied, and undoing a step that was not applied
    /// does nothing.</summary>
    /// <param name="actual">Returns the steps that the reply confirms.</param>
    internal async Task<T> RecordAsync<T>(
        IReadOnlyList<RecordedStep> expected,
        Func<Task<T>> send,
        Func<T, IReadOnlyList<RecordedStep>> actual
    )
    {
        var header = bulkChangeHeader is null
            ? NewHeader(GetChangeId(callerContext.Caller!), callerContext, by: "", title: "")
            : bulkChangeHeader with
            {
                At = callerContext.Now,
            };
        var ahead = new ChangeUpdate(header) { Steps = [.. expected.Select(WithRandomId)] };
        var stored = AppendToChangeLogAsync(ahead);
        var answer = await send();
        if (actual(answer) is var made && !made.SequenceEqual(expected))
            stored = AppendToChangeLogAsync(
                new ChangeUpdate(header)
                {
                    Steps = [.. made.Select(WithRandomId)],
                    Withdrawn = [.. ahead.Steps.Select(step => step.Id)],
                }
            );
        await stored;
        return answer;
    }

    private static RecordedStep WithRandomId(RecordedStep step) => step with { Id = Random.Shared.NextInt64() };

    private Task AppendToChangeLogAsync(ChangeUpdate update)
    {
        Interlocked.Add(ref stepCount, update.Steps.Length - update.Withdrawn.Length);
        return update is { Steps: [], Withdrawn: [] } ? Task.CompletedTask : changeLog.AddAsync(update);
    }

    private string GetChangeId(Caller caller)
    {
        if (groupKey is null)
            return NewId();
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{caller.Subject}\n{caller.RoleDescription}\n{groupKey}"));
        return Convert.ToHexStringLower(hash, 0, IdLength / 2);
    }
}
