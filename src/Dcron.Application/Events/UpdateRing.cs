using Dcron.Core.Updates;

namespace Dcron.Application.Events;

/// <summary>The last updates that this node has heard.</summary>
/// <param name="generation">What tells the numbers of this process from those of another node, or of this one before a restart.</param>
public sealed class UpdateRing(string generation, int capacity = UpdateRing.DefaultCapacity) : NumberedRing<NumberedUpdate>(capacity)
{
    public const int DefaultCapacity = 10_000;

    public string Generation { get; } = generation;

    public void Add(UpdateBatch batch) => Add(batch.Updates, (number, update) => new NumberedUpdate(number, update));
}

/// <summary>An update and its place in the ring. Written as JSON once, however many watch.</summary>
public sealed class NumberedUpdate(long number, Update update) : INumbered
{
    private string? json;

    public long Number { get; } = number;

    public Update Update { get; } = update;

    public string Json => json ??= UpdateJson.Write(Update);
}
