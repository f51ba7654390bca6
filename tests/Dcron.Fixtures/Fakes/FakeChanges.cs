using Dcron.Actors.Changes;
using Dcron.Actors.Protocol;
using Dcron.Core.Changes;

namespace Dcron.Fixtures;

/// <summary>The real change history, without a journal.</summary>
internal sealed class FakeChanges(TimeProvider clock) : IChangeStore
{
    private readonly Lock gate = new();
    private readonly ChangeHistory history = new();
    private int writes;
    private int stored;

    public bool IsSupported { get; set; } = true;

    public bool Fails { get; set; }

    /// <summary>Every request waits for this task.</summary>
    public Task Blocker { get; set; } = Task.CompletedTask;

    /// <summary>The number of writes that have started.</summary>
    public int Writes => Volatile.Read(ref writes);

    /// <summary>The number of writes that have succeeded.</summary>
    public int Stored => Volatile.Read(ref stored);

    public async Task<ChangeAnswer> AskAsync(ChangeQuestion question, CancellationToken cancel)
    {
        Assert.True(IsSupported, "An earlier release was sent a message that it cannot read.");
        if (question is RecordChanges)
            Interlocked.Increment(ref writes);
        await Blocker.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        if (Fails)
            throw new SchedulerUnavailableException("The change log did not respond.");
        lock (gate)
        {
            var now = clock.GetUtcNow();
            if (question is RecordChanges record)
                history.Apply(new ChangeEntry(1, now, record.Updates, record.HasGap));
            if (question is RecordChanges)
                Interlocked.Increment(ref stored);
            return question switch
            {
                ListChanges list => history.List(list, now),
                FindChange find => history.Find(find, now),
                _ => new ChangeAnswer([]),
            };
        }
    }
}
