using Dcron.Actors.Projection;

namespace Dcron.Ui.Live;

/// <summary>Tells whoever shows jobs that there is a new picture of them, as fast as it can be drawn and no faster.</summary>
internal static class ReadModelWatch
{
    /// <summary>Until what is returned is disposed of.</summary>
    public static IDisposable Watch(this IJobProjection jobs, Func<Task> changed)
    {
        var ended = new CancellationTokenSource();
        _ = FollowAsync(jobs, changed, ended.Token);
        return new Follower(ended);
    }

    /// <summary>Several subscriptions that end together.</summary>
    public static IDisposable And(this IDisposable one, IDisposable other) => new Both(one, other);

    private static async Task FollowAsync(IJobProjection jobs, Func<Task> changed, CancellationToken ended)
    {
        try
        {
            for (var seen = jobs.Current; ; await changed()) seen = await jobs.NextAsync(seen, ended);
        }
        catch (OperationCanceledException)
        {
            // Nobody looks any more.
        }
    }

    private sealed class Follower(CancellationTokenSource ended) : IDisposable
    {
        public void Dispose()
        {
            ended.Cancel();
            ended.Dispose();
        }
    }

    private sealed class Both(IDisposable one, IDisposable other) : IDisposable
    {
        public void Dispose()
        {
            one.Dispose();
            other.Dispose();
        }
    }
}
