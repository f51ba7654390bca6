using System.Security.Cryptography;
using System.Text;
using Dcron.Actors.Changes;
using Dcron.Core.Changes;
using Dcron.Core.Identity;

namespace Dcron.Application.Access;

/// <summary>
/// Records one caller's commands for undo, and decides which of them form one change. On an open page each command is a change of its own.
/// </summary>
public sealed class ChangeRecorder(ChangeLog log, CallerContext access)
{
    private const int IdLength = 10;

    private string? groupKey;
    private ChangeHeader? bulkChange;
    private int steps;

    /// <summary>The number of steps that it has recorded.</summary>
    public int Steps => Volatile.Read(ref steps);

    /// <summary>Makes all commands of this request one change.</summary>
    /// <param name="key">Requests of one caller with the same key are one change. Null or empty: the request stands alone.</param>
    public void GroupBy(string? key) => groupKey = string.IsNullOrEmpty(key) ? NewId() : key;

    internal static string NewId() => RandomNumberGenerator.GetHexString(IdLength, lowercase: true);

    internal static ChangeHeader NewHeader(string id, CallerContext access, string by, string title) =>
        new(id, access.Demand(Right.Operate) with { TokenId = null, ExpiresAt = null }, access.By(by), access.Now, title);

    internal ChangeRecorder AsOneChange() => groupKey is null && bulkChange is null ? new ChangeRecorder(log, access) { groupKey = NewId() } : this;

    internal ChangeRecorder For(ChangeHeader header) => new(log, access) { bulkChange = header };

    /// <summary>
    /// Stores the expected steps while the command is under way, so that the usual case costs one write and no second wait. They stay if the
    /// answer is lost: the command may have been applied, and reverting a step that was not does nothing.
    /// </summary>
    /// <param name="actual">Gives the steps that the answer proves.</param>
    internal async Task<T> RecordAsync<T>(IReadOnlyList<RecordedStep> expected, Func<Task<T>> send, Func<T, IReadOnlyList<RecordedStep>> actual)
    {
        var header = bulkChange is null ? NewHeader(IdOf(access.Caller!), access, by: "", title: "") : bulkChange with { At = access.Now };
        var ahead = new ChangeUpdate(header) { Steps = [.. expected.Select(WithId)] };
        var stored = Add(ahead);
        var answer = await send();
        if (actual(answer) is var made && !made.SequenceEqual(expected))
            stored = Add(new ChangeUpdate(header) { Steps = [.. made.Select(WithId)], Withdrawn = [.. ahead.Steps.Select(step => step.Id)] });
        await stored;
        return answer;
    }

    private static RecordedStep WithId(RecordedStep step) => step with { Id = Random.Shared.NextInt64() };

    private Task Add(ChangeUpdate update)
    {
        Interlocked.Add(ref steps, update.Steps.Length - update.Withdrawn.Length);
        return update is { Steps: [], Withdrawn: [] } ? Task.CompletedTask : log.AddAsync(update);
    }

    private string IdOf(Caller caller) => groupKey is null
        ? NewId()
        : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{caller.Subject}\n{caller.Standing}\n{groupKey}")), 0, IdLength / 2);
}
