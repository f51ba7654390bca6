namespace Dcron.Core.Primitives;

/// <summary>An instant or none in 8 bytes instead of 24, for fields of what each fire makes: an executor may hold a million attempts.</summary>
internal readonly record struct CompactInstant
{
    // One more, so that the default is none.
    private readonly long ticks;

    public CompactInstant(DateTimeOffset? instant) => ticks = instant is { } at ? at.UtcTicks + 1 : 0;

    public DateTimeOffset? Value => ticks == 0 ? null : new DateTimeOffset(ticks - 1, TimeSpan.Zero);
}
