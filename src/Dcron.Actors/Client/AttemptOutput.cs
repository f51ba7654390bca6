using System.Runtime.CompilerServices;
using Akka.Actor;
using Dcron.Actors.Executor;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Core.Executions;

namespace Dcron.Actors.Client;

/// <summary>
/// Reads what an attempt writes, part after part: from its node while it runs there, from the history when it is over. The next part is
/// asked for when the last has been taken, so a slow reader fills no buffer. The scheduler is asked only while the attempt is at neither.
/// </summary>
/// <param name="find">The execution as it is known now, with output.</param>
internal sealed class AttemptOutput(IPeers peers, Func<ExecutionId, CancellationToken, Task<ExecutionView?>> find, TimeProvider clock)
{
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(500);

    // An answer may take as long as the node waits for something to be written.
    private static readonly TimeSpan AnswerWithin = LiveOutputActor.LongestWait + TimeSpan.FromSeconds(3);

    /// <summary>How long the history may take for what has ended, before its output counts as not kept.</summary>
    private static readonly TimeSpan RecordedWithin = TimeSpan.FromSeconds(30);

    /// <param name="follow">Until the attempt has ended; else what there is now.</param>
    public async IAsyncEnumerable<OutputPart> ReadAsync(AttemptId attempt, long offset, bool follow, [EnumeratorCancellation] CancellationToken cancel)
    {
        long? writtenByNow = null;
        DateTimeOffset? endedSince = null;
        while (true)
        {
            var read = await AskNodeAsync(new AskOutput(attempt, offset, follow), cancel);
            if (read.Part is { } part)
            {
                yield return part;
                offset = part.Next;
            }

            if (read.Here) writtenByNow ??= read.Written;
            if (read.Ended || (!follow && offset >= writtenByNow)) yield break;
            if (read.Here) continue;

            var known = (await find(attempt.Execution, cancel))?.Attempts.FirstOrDefault(a => a.Id == attempt);
            if (known?.Output is { } recorded)
                foreach (var kept in RecordedOutput.Read(recorded, known.OutputCut, offset)) yield return kept;
            if (known?.Result is not null) endedSince ??= clock.GetUtcNow();
            if (!follow || known is null or { Output: not null } || clock.GetUtcNow() - endedSince >= RecordedWithin) yield break;
            await Task.Delay(LookAgainAfter, clock, cancel);
        }
    }

    private async Task<OutputRead> AskNodeAsync(AskOutput asked, CancellationToken cancel)
    {
        if (peers.OutputDesk(asked.Attempt.Node) is not { } service) return OutputRead.Nothing;
        try
        {
            return await service.Ask<OutputRead>(asked, AnswerWithin, cancel);
        }
        catch (AskTimeoutException)
        {
            return OutputRead.Nothing;
        }
    }
}
