using Dcron.Core.Updates;

namespace Dcron.Application.Events;

/// <summary>The latest updates that this node has received.</summary>
/// <param name="generation">Distinguishes this process's sequence numbers from those of other nodes and of earlier
/// processes.</param>
public sealed class UpdateRing(string generation, int capacity = UpdateRing.DefaultCapacity)
    : NumberedRing<NumberedUpdate>(capacity)
{
    public const int DefaultCapacity = 10_000;

    public string Generation { get; } = generation;

    public void Add(UpdateBatch batch) => Add(batch.Updates, (number, update) => new NumberedUpdate(number, update));
}

/// <summary>An update with its sequence number. It is serialized once for all clients.</summary>
public sealed class NumberedUpdate(long number, Update update) : INumbered
{
    private string? json;

    public long Number { get; } = number;

    public Update Update { get; } = update;

    public string Json => json ??= UpdateJson.Serialize(Update);
}
