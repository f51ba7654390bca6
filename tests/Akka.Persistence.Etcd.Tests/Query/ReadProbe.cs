using Akka.Streams;
using Akka.Streams.Dsl;

namespace Akka.Persistence.Etcd.Tests.Query;

/// <summary>Reads a stream one element at a time, without requesting ahead.</summary>
internal sealed class ReadProbe<T>(ISinkQueue<T> queue, UniqueKillSwitch kill)
{
    private Task<Akka.Util.Option<T>>? pendingPull;

    public async Task<T> NextAsync()
    {
        var next = await PullAsync();
        return next.HasValue
            ? next.Value
            : throw new InvalidOperationException("The stream has ended; one more element was expected.");
    }

    public async Task<List<T>> NextAsync(int count)
    {
        var read = new List<T>(count);
        while (read.Count < count)
            read.Add(await NextAsync());
        return read;
    }

    public async Task ExpectCompletionAsync()
    {
        var next = await PullAsync();
        if (next.HasValue)
            Assert.Fail($"The stream was to end, but there is {next.Value}.");
    }

    /// <summary>Requests the next element without waiting for it, which ensures that the stream is running.</summary>
    public void RequestNext() => pendingPull ??= queue.PullAsync();

    /// <summary>True if the requested element has not arrived yet.</summary>
    public bool IsWaiting => pendingPull is { IsCompleted: false };

    public void Cancel() => kill.Shutdown();

    private async Task<Akka.Util.Option<T>> PullAsync()
    {
        RequestNext();
        var next = await pendingPull!.WaitAsync(Patience, TimeProvider.System);
        pendingPull = null;
        return next;
    }
}

internal static class ReadProbe
{
    public static ReadProbe<T> Create<T>(Source<T, NotUsed> source, IMaterializer materializer)
    {
        var (kill, queue) = source
            .ViaMaterialized(KillSwitches.Single<T>(), Keep.Right)
            .ToMaterialized(Sink.Queue<T>().WithAttributes(Attributes.CreateInputBuffer(1, 1)), Keep.Both)
            .Run(materializer);
        return new ReadProbe<T>(queue, kill);
    }
}
