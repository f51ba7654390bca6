using Dcron.Actors.Protocol;
using Dcron.Application.Access;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Ui.Parts;

namespace Dcron.Ui.Jobs;

/// <summary>Commands to many jobs, some at a time. Each has a result of its own, and one that is refused keeps no other from being carried out.</summary>
public sealed class ManyCommands(IReadOnlyList<ManyCommands.One> commands, int atATime = 32)
{
    private readonly Lock gate = new();
    private readonly List<Result> told = [];

    /// <param name="Send">Sends the command and waits for the answer.</param>
    public sealed record One(JobId Job, Func<CancellationToken, Task<JobReply>> Send);

    /// <param name="Note">What to know of it though it was done; empty: nothing.</param>
    public sealed record Result(JobId Job, string? Refusal, string Note);

    public int Count => commands.Count;

    public int Answered
    {
        get
        {
            lock (gate) return told.Count;
        }
    }

    public bool IsOver { get; private set; }

    /// <summary>Every one was carried out.</summary>
    public bool AllDone => Answered == Count && Refused == 0;

    /// <summary>Those that were refused, then those that were done and have something to tell, by name.</summary>
    public IReadOnlyList<Result> Remarkable
    {
        get
        {
            lock (gate) return [.. told.Where(r => r.Refusal is not null || r.Note.Length > 0).OrderBy(r => r.Refusal is null).ThenBy(r => r.Job)];
        }
    }

    public int Refused
    {
        get
        {
            lock (gate) return told.Count(r => r.Refusal is not null);
        }
    }

    /// <summary>What is under way when it is cancelled still gets its answer; the rest is not sent.</summary>
    public async Task SendAsync(CancellationToken cancel)
    {
        var many = new ParallelOptions { MaxDegreeOfParallelism = atATime, CancellationToken = cancel };
        try
        {
            await Parallel.ForEachAsync(commands, many, async (one, _) =>
            {
                var result = await SendAsync(one);
                lock (gate) told.Add(result);
            });
        }
        catch (OperationCanceledException)
        {
            // What was not sent is missing among the answers.
        }

        IsOver = true;
    }

    private static async Task<Result> SendAsync(One one)
    {
        try
        {
            var reply = await one.Send(CancellationToken.None);
            return new Result(one.Job, Replies.WhyNot(reply), Replies.Note(reply));
        }
        catch (AccessDeniedException e)
        {
            return new Result(one.Job, e.Message, "");
        }
        catch (SchedulerUnavailableException e)
        {
            return new Result(one.Job, $"no answer, so it may have been done or not: {e.Message}", "");
        }
    }
}
