namespace Dcron.Core.Primitives;

/// <summary>A nullable instant in 8 bytes instead of 24, for objects that exist once per job or
/// execution.</summary>
public readonly record struct CompactInstant
{
    // UTC ticks plus one, so that the default value means null.
    private readonly long ticks;

    public CompactInstant(DateTimeOffset? instant) => ticks = instant is { } at ? at.UtcTicks + 1 : 0;

    public DateTimeOffset? Value => ticks == 0 ? null : new DateTimeOffset(ticks - 1, TimeSpan.Zero);
}
