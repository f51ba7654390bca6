using Dcron.Actors.Executor;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Client;

/// <summary>
/// Streams an attempt's output: from its node while it runs, and from the history afterwards. Parts are pulled on
/// demand, so a slow reader fills no buffer. The scheduler is queried only while neither has the attempt.
/// </summary>
/// <param name="findExecution">Returns the current state of an attempt's execution, with the attempt's output.</param>
internal sealed class AttemptOutputReader(
    IPeers peers,
    Func<AttemptId, CancellationToken, Task<ExecutionView?>> findExecution,
    TimeProvider clock
)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    // Must exceed the time for which the node waits for new output.
    private static readonly TimeSpan ReplyTimeout = LiveOutputActor.LongPollTimeout + TimeSpan.FromSeconds(3);

    /// <summary>How long to wait for a finished attempt's history record before assuming that its output was not
    /// kept.</summary>
    private static readonly TimeSpan HistoryRecordTimeout = TimeSpan.FromSeconds(30);

    /// <param name="follow">True to stream until the attempt ends, or false to read only the existing output.</param>
    public async IAsyncEnumerable<OutputPart> ReadAsync(
        AttemptId attempt,
        long offset,
        bool follow,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        long? writtenByNow = null;
        DateTimeOffset? endedSince = null;
        while (true)
        {
            var read = await ReadFromNodeAsync(new AskOutput(attempt, offset, follow), cancel);
            if (read.Part is { } part)
            {
                yield return part;
                offset = part.Next;
            }

            if (read.Here)
                writtenByNow ??= read.Written;
            if (read.Ended || (!follow && offset >= writtenByNow))
                yield break;
            if (read.Here)
                continue;

            var known = (await findExecution(attempt, cancel))?.Attempts.FirstOrDefault(a => a.Id == attempt);
            if (known?.Output is { } recorded)
                foreach (var kept in RecordedOutput.Read(recorded, known.TruncatedOutputBytes, offset))
                    yield return kept;
            if (known?.Result is not null)
                endedSince ??= clock.GetUtcNow();
            if (!follow || known is null or { Output: not null })
                yield break;
            if (clock.GetUtcNow() - endedSince >= HistoryRecordTimeout)
                yield break;
            await Task.Delay(PollInterval, clock, cancel);
        }
    }

    private async Task<OutputRead> ReadFromNodeAsync(AskOutput query, CancellationToken cancel)
    {
        var node = peers.FindLiveOutputActor(query.Attempt.Node);
        var read = await ClusterRequests.TryAskAsync<OutputRead>(node, query, ReplyTimeout, cancel);
        return read ?? OutputRead.AttemptNotOnNode;
    }
}
