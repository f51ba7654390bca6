using Confluent.Kafka;

namespace Dcron.Connectors;

/// <summary>Reuses producers, because brokers keep the ID of each one in memory for a day. Attempts share a producer
/// only if all its settings are equal, credentials included, and never at the same time: closing the producer is the
/// only way to withdraw the record of a stopped attempt.</summary>
internal sealed class KafkaProducerPool(TimeProvider clock)
{
    public const int ProducersPerGroup = 16;

    // Each producer has threads and sockets of its own.
    private const int MaxIdleProducers = 64;

    /// <summary>Below the time after which load balancers commonly drop a silent connection.</summary>
    public static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(3);

    // A burst takes turns on a few producers. The wait is bounded, so that a stuck topic cannot block the others.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    private readonly Lock gate = new();
    private readonly Dictionary<string, Group> groupsBySettings = [];
    private int idleCount;

    /// <summary>Lends a producer, and closes it if <paramref name="use"/> fails.</summary>
    public async Task<T> UseAsync<T>(ProducerConfig config, Func<KafkaProducer, Task<T>> use, CancellationToken stop)
    {
        var group = Enter(JsonSerializer.Serialize(config.ToList()));
        var hasTurn = false;
        KafkaProducer? producer = null;
        try
        {
            hasTurn = await WaitForTurnAsync(group, stop);
            while ((producer = TakeIdle(group)) is { IsBroken: true })
                producer.Dispose();
            stop.ThrowIfCancellationRequested();
            producer ??= new KafkaProducer(config);
            var result = await use(producer);
            if (TryKeep(group, producer))
                producer = null;
            return result;
        }
        finally
        {
            if (hasTurn)
                group.Turns.Release();
            Leave(group);
            producer?.Dispose();
        }
    }

    private async Task<bool> WaitForTurnAsync(Group group, CancellationToken stop)
    {
        using var timeout = new CancellationTokenSource(MaxWait, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        try
        {
            await group.Turns.WaitAsync(either.Token);
            return true;
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return false;
        }
    }

    private Group Enter(string settings)
    {
        lock (gate)
        {
            if (!groupsBySettings.TryGetValue(settings, out var group))
            {
                var expiry = clock.CreateTimer(_ => Expire(settings), null, IdleTimeout, Timeout.InfiniteTimeSpan);
                groupsBySettings[settings] = group = new Group(expiry);
            }

            group.Users++;
            return group;
        }
    }

    private void Leave(Group group)
    {
        lock (gate)
        {
            group.Users--;
            group.Expiry.Change(IdleTimeout, Timeout.InfiniteTimeSpan);
        }
    }

    private KafkaProducer? TakeIdle(Group group)
    {
        lock (gate)
        {
            if (group.Idle.TryPop(out var producer))
                idleCount--;
            return producer;
        }
    }

    private bool TryKeep(Group group, KafkaProducer producer)
    {
        lock (gate)
        {
            if (group.Idle.Count >= ProducersPerGroup || idleCount >= MaxIdleProducers)
                return false;
            group.Idle.Push(producer);
            idleCount++;
            return true;
        }
    }

    private void Expire(string settings)
    {
        Group? group;
        lock (gate)
        {
            if (!groupsBySettings.TryGetValue(settings, out group) || group.Users > 0)
                return;
            groupsBySettings.Remove(settings);
        }

        group.Expiry.Dispose();
        while (TakeIdle(group) is { } producer)
            producer.Dispose();
    }

    /// <summary>The producers with the same settings.</summary>
    private sealed class Group(ITimer expiry)
    {
        public ITimer Expiry => expiry;

        public SemaphoreSlim Turns { get; } = new(ProducersPerGroup);

        public Stack<KafkaProducer> Idle { get; } = [];

        public int Users { get; set; }
    }
}
