using System.Diagnostics.CodeAnalysis;
using Google.Protobuf;
using Google.Protobuf.Collections;

namespace Dcron.Actors.Wire;

/// <summary>Wire conversions for simple values: instants, durations, IDs and enums.</summary>
internal static class Values
{
    public static long ToMillis(DateTimeOffset instant) => instant.ToUnixTimeMilliseconds();

    public static DateTimeOffset ToInstant(long millis) => DateTimeOffset.FromUnixTimeMilliseconds(millis);

    public static DateTimeOffset? ToInstant(bool has, long millis) => has ? ToInstant(millis) : null;

    public static long ToMillis(TimeSpan duration) => duration.Ticks / TimeSpan.TicksPerMillisecond;

    public static TimeSpan ToDuration(long millis) => new(checked(millis * TimeSpan.TicksPerMillisecond));

    /// <summary>Rejects fractional seconds instead of truncating them, because a due time is part of an ID.</summary>
    [UserMapping(Ignore = true)]
    public static long ToDueSeconds(DateTimeOffset due) =>
        due.UtcTicks % TimeSpan.TicksPerSecond == 0
            ? due.ToUnixTimeSeconds()
            : throw new SerializationException($"Due time {due:O} cannot be written: a due time is in whole seconds.");

    [UserMapping(Ignore = true)]
    public static DateTimeOffset ToDueTime(long seconds) => DateTimeOffset.FromUnixTimeSeconds(seconds);

    public static string ToJobName(JobId job) => job.Value;

    public static JobId ToJobId(string name) => ToJobId(name, default);

    public static JobId ToJobId(string name, JobId within)
    {
        if (name.Length == 0 && within != default)
            return within;
        return JobId.TryParse(name, out var job)
            ? job
            : throw new SerializationException($"'{name}' is not a job name: {JobId.NamingRule}.");
    }

    public static long ToInt64(Incarnation process) => process.Value;

    public static Incarnation ToIncarnation(long value) => new(value);

    public static ByteString ConvertBytes(ImmutableArray<byte> bytes) => ByteString.CopyFrom(bytes.AsSpan());

    public static ImmutableArray<byte> ConvertBytes(ByteString bytes) => [.. bytes.Span];

    public static Proto.Outcome MapEnum(Outcome word) => (Proto.Outcome)(int)RequireDefined(word);

    public static Outcome MapEnum(Proto.Outcome word) => RequireDefined((Outcome)(int)word);

    public static Proto.Trigger MapEnum(Trigger word) => (Proto.Trigger)(int)RequireDefined(word);

    public static Trigger MapEnum(Proto.Trigger word) => RequireDefined((Trigger)(int)word);

    public static Proto.JobChange MapEnum(JobChange word) => (Proto.JobChange)(int)RequireDefined(word);

    public static JobChange MapEnum(Proto.JobChange word) => RequireDefined((JobChange)(int)word);

    public static AttemptState ToAttemptState(string word) =>
        AttemptStates.Parse(word) ?? throw UnknownKindError("State of an attempt", word);

    /// <summary>An undefined value comes from a newer version or corruption. Failing is safer than guessing.</summary>
    public static T RequireDefined<T>(T value)
        where T : struct, Enum =>
        Enum.IsDefined(value)
            ? value
            : throw new SerializationException($"{typeof(T).Name} {value:D} is not known to this version of Dcron.");

    public static SerializationException UnknownKindError(string what, object kind) =>
        new($"{what} of kind {kind} is not known to this version of Dcron.");

    /// <summary>Rejects a missing required message, which proto3 reads as null.</summary>
    public static T RequireNotNull<T>([NotNull] T? part)
        where T : class => part ?? throw new SerializationException($"A message lacks its {typeof(T).Name}.");

    public static ImmutableArray<TCore> ToCoreItems<TProto, TCore>(
        this RepeatedField<TProto> items,
        Func<TProto, TCore> read
    )
    {
        if (items.Count == 0)
            return [];
        var array = new TCore[items.Count];
        for (var i = 0; i < array.Length; i++)
            array[i] = read(items[i]);
        return ImmutableCollectionsMarshal.AsImmutableArray(array);
    }

    public static TProto[] ToProtoItems<TCore, TProto>(this ImmutableArray<TCore> items, Func<TCore, TProto> write)
    {
        if (items.Length == 0)
            return [];
        var array = new TProto[items.Length];
        for (var i = 0; i < array.Length; i++)
            array[i] = write(items[i]);
        return array;
    }

    // The type arguments are nullable because Mapperly treats protoc's types as nullable and needs an exact signature.
    public static ImmutableSortedDictionary<string, string> ToCoreItems(this MapField<string?, string?> map) =>
        map.Count == 0
            ? ImmutableSortedDictionary<string, string>.Empty
            : ImmutableSortedDictionary.CreateRange<string, string>(map!);

    public static ImmutableArray<string> ToCoreItems(this RepeatedField<string?> texts) =>
        texts.ToCoreItems(text => text!);
}
