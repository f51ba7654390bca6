using Akka.Actor;
using Akka.Configuration;

namespace Akka.Persistence.Etcd.Tests.Contracts;

/// <summary>Verifies that persistent actors recover their events, for all four persist methods.</summary>
public abstract class PersistentActorContract(Config config, ITestOutputHelper output) : JournalTest(config, output)
{
    private const int Count = 1_000;

    [Theory]
    [InlineData(PersistMethod.Persist)]
    [InlineData(PersistMethod.PersistAsync)]
    [InlineData(PersistMethod.PersistAll)]
    [InlineData(PersistMethod.PersistAllAsync)]
    public async Task Recovers_persisted_events(PersistMethod way)
    {
        var actor = Sys.ActorOf(Props.Create(() => new Counter(Id, way)));
        for (var i = 1; i <= Count; i++)
            actor.Tell(i);
        await ExpectUntilAsync(Count);

        Watch(actor);
        actor.Tell(PoisonPill.Instance);
        await ExpectTerminatedAsync(actor);
        Sys.ActorOf(Props.Create(() => new Counter(Id, way))).Tell(Counter.GetLast);

        Assert.Equal(Count, await ExpectMsgAsync<int>(TimeSpan.FromSeconds(60)));
    }

    private async Task ExpectUntilAsync(int last)
    {
        while (await ExpectMsgAsync<int>(TimeSpan.FromSeconds(60)) != last)
        {
            // Discard replies until the expected number arrives.
        }
    }

    public enum PersistMethod
    {
        Persist,
        PersistAsync,
        PersistAll,
        PersistAllAsync,
    }

    private sealed class Counter : ReceivePersistentActor
    {
        public const string GetLast = "ask";
        private const int Batch = 50;
        private readonly List<int> batch = [];
        private int last;

        public Counter(string id, PersistMethod way)
        {
            PersistenceId = id;
            Recover<int>(Apply);
            Command<string>(_ => Sender.Tell(last));
            Command<int>(n =>
            {
                var sender = Sender;
                batch.Add(n);
                if (way == PersistMethod.Persist)
                    Persist(n, e => ApplyAndReply(sender, e));
                else if (way == PersistMethod.PersistAsync)
                    PersistAsync(n, e => ApplyAndReply(sender, e));
                else if (batch.Count == Batch)
                {
                    if (way == PersistMethod.PersistAll)
                        PersistAll([.. batch], e => ApplyAndReply(sender, e));
                    else
                        PersistAllAsync([.. batch], e => ApplyAndReply(sender, e));
                    batch.Clear();
                }
            });
        }

        public override string PersistenceId { get; }

        private void ApplyAndReply(IActorRef sender, int n)
        {
            Apply(n);
            sender.Tell(n);
        }

        private void Apply(int n) =>
            last = n == last + 1 ? n : throw new InvalidOperationException($"{n} came after {last}.");
    }
}
